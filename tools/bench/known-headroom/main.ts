/**
 * Runs a database whose capacity is known: `main.ts MILLICORES [ARGUMENTS OF RUN…]`. It is the sample `patroni-sync`
 * with that CPU limit and without its pooler, and each write takes 4 ms of the primary's CPU time. It needs root.
 */
import { spawnSync } from 'node:child_process'
import { cp, mkdir, mkdtemp, readFile, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseDocument } from 'yaml'
import { INSTALL_ROOT } from '../../../lib/base/std/installation.ts'

const [millicores = '', ...args] = process.argv.slice(2)
if (!/^\d+$/.test(millicores)) throw new Error('Give the CPU limit in millicores, such as 500.')

const project = await mkdtemp(join(tmpdir(), 'zonefall-known-headroom-'))
const at = (path: string): string => join(project, path)
await mkdir(at('node_modules'))
await symlink(INSTALL_ROOT, at('node_modules/zonefall'))
await writeFile(at('package.json'), '{ "type": "module" }\n')
await cp(join(INSTALL_ROOT, 'manifests/patroni-sync'), at('deploy'), {
  recursive: true,
  filter: (path) => !path.endsWith('pgbouncer.yaml'),
})
const servers = parseDocument(await readFile(at('deploy/50-statefulset.yaml'), 'utf8'))
for (const kind of ['requests', 'limits'])
  servers.setIn(
    ['spec', 'template', 'spec', 'containers', 0, 'resources', kind, 'cpu'],
    `${millicores}m`,
  )
await writeFile(at('deploy/50-statefulset.yaml'), String(servers))
await cp(join(import.meta.dirname, 'orders.load.ts'), at('orders.load.ts'))
await cp(
  join(import.meta.dirname, 'each-zone.scenario.ts'),
  at('scenarios/orders/each-zone.scenario.ts'),
)
const orders = { manifests: './deploy', load: './orders.load.ts', rate: 60 }
const config = JSON.stringify({ databases: { orders } })
await writeFile(at('zonefall.config.ts'), `export default ${config}\n`)

const command = [join(INSTALL_ROOT, 'lib/cli/main.ts'), 'run', ...args]
const { status } = spawnSync(process.execPath, command, { cwd: project, stdio: 'inherit' })
process.exitCode = status ?? 1
