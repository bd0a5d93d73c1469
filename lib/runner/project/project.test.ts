import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { runCommand } from '../../../test/benches/run-command.ts'
import { settingsSchema } from '../config/settings.ts'
import { databaseOf } from '../../discovery/recognition/known-databases.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { readManifests, shippedManifests } from './manifests.ts'
import { openProject, type Project } from './project.ts'
import { projectRoot } from '../config/root.ts'

let root = ''

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'zonefall-project-'))
  await cp(shippedManifests('mysql-group'), join(root, 'db'), { recursive: true })
  await mkdir(join(root, 'scenarios/orders'), { recursive: true })
  const files = {
    'package.json': '{ "type": "commonjs" }',
    'zonefall.config.ts': `import { defineConfig } from 'zonefall/config'
      export default defineConfig({ databases: { orders: { manifests: './db' } } })`,
    'scenarios/orders/pods.scenario.ts': `import { scenario } from 'zonefall'
      scenario('ready', { title: 'it starts', tags: [] }, async () => {})`,
  }
  for (const [name, text] of Object.entries(files)) await writeFile(join(root, name), text)
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => rm(root, { recursive: true }))

function open(databases: object): Promise<Project> {
  vi.spyOn(process, 'cwd').mockReturnValue(root)
  return openProject(settingsSchema.parse({ databases }), {})
}

test('a setup of any name is planned in a CommonJS project', async () => {
  const { code, stdout } = await runCommand(['plan', 'orders/pods', '--json'], { cwd: root })
  expect(code).toBe(0)
  expect(JSON.parse(stdout)).toMatchObject({
    scenarios: [{ id: 'orders/pods/ready' }],
    creates: expect.arrayContaining([expect.objectContaining({ kind: 'StatefulSet' })]),
  })
})

test('a configured database gets its trials, with other scenarios or with none', async () => {
  const databases = {
    orders: { manifests: './db' },
    payments: { manifests: './db' },
    live: { existing: 'shop/live' },
  }
  await writeFile(join(root, 'three.config.ts'), `export default ${JSON.stringify({ databases })}`)
  const args = 'list --suites --target lab --config three.config.ts --json'.split(' ')
  const listed = await runCommand(args, { cwd: root })
  expect(listed.code).toBe(0)
  expect(listed.stderr).toContain('leaves out live')
  expect(JSON.parse(listed.stdout)).toEqual([
    { name: 'orders, each zone', args: '--manifests orders=db' },
    { name: 'payments, each zone', args: '--manifests payments=db' },
    { name: 'orders, scenarios', args: '--tier nightly orders/pods/ready' },
  ])
})

test("a setup's database is recognized, unless the settings name it", async () => {
  await open({ orders: { manifests: './db' } })
  expect(databaseOf('orders')?.name).toBe('mysql')
  await open({ orders: { manifests: './db', database: 'postgresql' } })
  expect(databaseOf('orders')?.name).toBe('postgresql')
})

test.for([
  [{ casandra: { manifests: './db' } }, 'unknown name casandra'],
  [{ payments: {} }, 'payments has no scenario file'],
  [{ orders: { manifests: './gone' } }, 'The manifests of orders: there is no file'],
  [{ mysql: { database: 'cassandra' } }, "databases.mysql.database doesn't apply"],
  [{ cassandra: { writesTo: 'router' } }, "databases.cassandra.writesTo doesn't apply"],
  [{ orders: { manifests: './db', consistency: 'QUORUM' } }, 'orders is MySQL'],
] as const)('%j is refused', async ([databases, message]) => {
  await expect(open(databases)).rejects.toThrow(message)
})

test.for([
  ['redis', /^Use valkey or valkey-cluster\./],
  ['mariadb', /^Use mysql, [^.]*galera/],
] as const)('the name of the product %s leads to its setups', async ([name, setups]) => {
  await expect(open({ [name]: {} })).rejects.toMatchObject({
    hint: expect.stringMatching(setups),
  })
})

test('manifests are read once', async () => {
  const manifests = join(root, 'copy')
  await cp(join(root, 'db'), manifests, { recursive: true })
  await open({ orders: { manifests } })
  await rm(manifests, { recursive: true })
  expect((await readManifests(manifests)).map(({ object }) => object.kind)).toContain('StatefulSet')
})

test('only a folder in the checkout belongs to the checkout', () => {
  expect(projectRoot(join(INSTALL_ROOT, 'docs'))).toBe(INSTALL_ROOT)
  expect(projectRoot(`${INSTALL_ROOT}-mine`)).toBe(`${INSTALL_ROOT}-mine`)
})
