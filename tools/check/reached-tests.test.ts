import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { reachedTests } from './reached-tests.ts'
import { asksForTools, SLOW_TESTS, unitTests } from './unit-tests.ts'

const reachedBy = reachedTests(INSTALL_ROOT)
const UNRELATED = 'lab/cli/inotify.test.ts'

test.for([
  ['an import of an import', 'lib/migrate/instance-shell.ts', 'lib/migrate/drain-nodes.test.ts'],
  ['a child process', 'lib/cli/overview.ts', 'test/commands/secrets.test.ts'],
  ['the list of databases', 'lib/databases/kafka/rules.ts', 'test/topology/shipped.test.ts'],
  ['the scenarios', 'scenarios/mysql/clients.scenario.ts', 'lib/cli/scenario-page.test.ts'],
  ['a deletion', 'scenarios/etcd/deleted.scenario.ts', 'lib/cli/scenario-page.test.ts'],
  [
    'a copy',
    'examples/scenarios/cassandra/example.scenario.ts',
    'lib/cli/init/write-files.test.ts',
  ],
  ['its name', 'docs/guides/helm-chart.md', 'test/commands/getting-started.test.ts'],
  ['a pattern', 'docs/guides/new.md', 'test/commands/manual-code.test.ts'],
  ['its folder', 'manifests/cassandra/deleted.yaml', 'test/commands/cli.test.ts'],
  [
    'a snapshot',
    'test/commands/__snapshots__/faults-shown.test.ts.snap',
    'test/commands/faults-shown.test.ts',
  ],
] as const)('through %s, %s reaches %s', ([, changed, reached]) => {
  const tests = reachedBy([changed])
  expect(tests).toContain(reached)
  expect(tests).not.toContain(UNRELATED)
})

test('a page that a message names reaches few tests, and a dependency reaches all', () => {
  expect(reachedBy(['docs/start/eks.md']).length).toBeLessThan(20)
  expect(reachedBy(['package-lock.json'])).toEqual(unitTests(INSTALL_ROOT))
  expect(reachedBy([UNRELATED])).toContain(UNRELATED)
  expect(reachedBy([])).toEqual([])
})

test('the slow files exist, and include all that need a tool', () => {
  const all = unitTests(INSTALL_ROOT)
  expect(SLOW_TESTS.filter((file) => !all.includes(file))).toEqual([])
  const quick = all.filter((file) => !SLOW_TESTS.includes(file))
  expect(
    quick.filter((file) => asksForTools(readFileSync(join(INSTALL_ROOT, file), 'utf8'))),
  ).toEqual([])
})
