import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../base/std/installation.ts'
import { addSetups } from '../discovery/recognition/known-databases.ts'
import { collectScenarios } from '../runner/project/collect.ts'
import { DatabaseFixtures } from './fixtures.ts'

async function collect(setup: string, parameter: string) {
  await using project = await mkdtempDisposable(join(tmpdir(), 'zonefall-fixture-'))
  const folder = join(project.path, 'scenarios', setup)
  await mkdir(folder, { recursive: true })
  await writeFile(
    join(folder, 'two.scenario.ts'),
    `import { scenario } from ${JSON.stringify(join(INSTALL_ROOT, 'fixtures/index.ts'))}
    scenario('both', { title: 'It holds.' }, async (${parameter}) => {})`,
  )
  return await collectScenarios(project.path)
}

test.for([
  ['mysql', '{ cassandra, mysql }', /fixture cassandra.* setup mysql is MySQL/],
  ['patroni', '{ faults,\n mysql: db }', /fixture mysql.* setup patroni is PostgreSQL/],
  ['galera', '{ migration }', /fixture migration/],
  ['valkey', '{ postgresql }', /fixture postgresql/],
] as const)('%s with %s is refused before a run', async ([setup, parameter, message]) => {
  await expect(collect(setup, parameter)).rejects.toThrow(message)
})

test.for([
  ['galera', '{ mysql, database }'],
  ['cassandra', '{ migration, cassandra }'],
  ['valkey', '{ database: mysql }'],
  ['valkey', '{ database /* , mysql */ }'],
] as const)('%s may ask for %s', async ([setup, parameter]) => {
  expect(await collect(setup, parameter)).toHaveLength(1)
})

test.for(['cassandra', 'migration', 'mysql', 'postgresql'] as const)(
  "a body that asks for %s only when it runs is refused then, also in a user's setup",
  (fixture) => {
    addSetups({ carts: 'etcd' })
    const context = { state: { file: 'scenarios/carts/two.scenario.ts' } }
    const fixtures = new DatabaseFixtures(Object(context), {})
    expect(() => fixtures[fixture]).toThrow(/the setup carts is etcd/)
  },
)
