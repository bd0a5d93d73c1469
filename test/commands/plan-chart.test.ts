import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { repositoryOf } from '../../lib/cluster/manifests/testing/repository.ts'
import { needsTool } from '../../lib/base/std/testing/needs-tool.ts'
import { runCommand } from '../benches/run-command.ts'

const CLUSTER = `
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: { name: orders }
spec:
  instances: 3
  imageName: ghcr.io/cloudnative-pg/postgresql:17
  storage: { size: 1Gi }
  postgresql: SETTINGS
`
const HELPER = `
apiVersion: v1
kind: Pod
metadata: { name: helper }
spec:
  containers: [{ name: a, image: 'example.com/new:1' }, { name: b, image: 'known' }]
`

async function zonefall(cwd: string, ...args: string[]): Promise<string> {
  const env = { XDG_CACHE_HOME: join(cwd, 'cache') }
  const { code, stdout, stderr } = await runCommand(args, { cwd, env })
  if (code !== 0) throw new Error(stderr)
  return stdout
}

test('plan says where the lab gets each image', { timeout: 120_000 }, async () => {
  const root = repositoryOf({ 'db/a.yaml': CLUSTER.replace('SETTINGS', '{}'), 'db/b.yaml': HELPER })
  const known = encodeURIComponent('docker.io/library/known:latest')
  mkdirSync(join(root, 'cache/zonefall/loaded', known), { recursive: true })
  const text = await zonefall(root, 'plan', '-f', 'db')
  expect(/^Images:\n(.*?)\n\n/ms.exec(text)?.[1]?.split('\n')).toEqual([
    expect.stringContaining("postgresql:17 is replaced by the lab's own: PostgreSQL 17"),
    '  example.com/new:1 must be pulled',
    '  docker.io/library/known was pulled or loaded before',
  ])
  expect(text).not.toContain('rendered object')
})

test.runIf(needsTool('helm'))(
  'the command that plan prints for a chart shows whether new values have fixed a risk',
  { timeout: 120_000 },
  async () => {
    const root = repositoryOf({
      'chart/Chart.yaml': { apiVersion: 'v2', name: 'orders', version: '1.0.0' },
      'chart/templates/db.yaml': CLUSTER.replace('SETTINGS', '{{ toJson .Values.server }}'),
      'mine.yaml': { server: {} },
    })
    const plan = await zonefall(root, 'plan', '-f', 'chart', '--values', 'mine.yaml')
    const [, command = ''] = /rendered object[^]*?npx zonefall (.*)/.exec(plan) ?? []
    expect(await zonefall(root, ...command.split(' '))).toMatch(/async-commits[^]*rendered object/)
    writeFileSync(join(root, 'mine.yaml'), 'server: { synchronous: { method: any, number: 1 } }')
    expect(await zonefall(root, ...command.split(' '))).not.toContain('async-commits')
  },
)
