import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../lib/base/std/installation.ts'

/** These leave a zone or the old primary lost for good, so `underLoad` would wait in vain for health. */
const NEVER_HEAL = [
  'scenarios/cassandra/lost-zone.scenario.ts',
  'scenarios/mysql-semisync/volume-loss.scenario.ts',
  'scenarios/mysql/volume-loss.scenario.ts',
]

test('only the samples that never heal start their clients by hand', () => {
  const byHand = globSync('{scenarios,examples}/**/*.scenario.ts', { cwd: INSTALL_ROOT }).filter(
    (file) => readFileSync(join(INSTALL_ROOT, file), 'utf8').includes('clientsInEveryZone'),
  )
  expect(byHand.toSorted()).toEqual(NEVER_HEAL)
})
