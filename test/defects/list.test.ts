import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { loadManifests } from '../../lib/cluster/manifests/manifests.ts'
import { collectScenarios, fileStem } from '../../lib/runner/project/collect.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { DEFECT_RUNS, DEFECTS, sabotageSeams } from './list.ts'
import { loadSeams } from '../../fixtures/load-seams.ts'
import { NO_SABOTAGE } from '../../lib/runner/scenario/seams.ts'
import { databaseSeams } from '../../fixtures/seams.ts'

/** Collected once, because a file that was already imported declares nothing any more. */
const scenarios = collectScenarios()
/** Ids of all scenarios that the table names. */
const used = [...new Set(DEFECT_RUNS.flatMap(({ run }) => run))]

/** Other tests show that these can fail. */
const WITHOUT_DEFECT = [
  // `cassandra-migrated/mistaken` makes real mistakes, and test/matchers has a false case of each check.
  'cassandra-migrated/adopt',
  // The defect `second-server-in-terminate`.
  'cassandra/clients',
  'cassandra/machines',
  'cassandra/one-node',
  'cassandra/volume-loss',
  'mysql-group/zone-outage',
  // measured-loss.test.ts, and the defect `consistency-lowered`.
  'cassandra/two-zones',
  // The defects `acknowledged-row-dropped` and `row-dropped-in-zone-test`.
  'mysql-group/lagging',
  'mysql-group/two-zones',
  'postgresql-sync/partition',
  'postgresql-sync/volume-loss',
  'postgresql-sync/zone-outage',
  'postgresql/drain',
  'postgresql/zone-outage',
]

describe('the table of sabotages', () => {
  test('plants each in one run, which has the scenario that it must turn red', () => {
    expect(DEFECT_RUNS.flatMap(({ defects }) => defects).toSorted()).toEqual(
      DEFECTS.map(({ name }) => name).toSorted(),
    )
    for (const { defects, run } of DEFECT_RUNS) {
      const red = DEFECTS.filter(({ name }) => defects.includes(name)).map((item) => item.red.id)
      expect(run).toEqual(expect.arrayContaining(red))
      expect(new Set(red).size).toBe(red.length)
    }
  })

  test('turns every scenario that it speaks of red by some defect', () => {
    const neverRed = used.filter((id) => !DEFECTS.some(({ red }) => red.id === id))
    // Every defect needs a deployment that came up.
    expect(neverRed).toEqual(['cassandra/failover/placement'])
  })

  test('has a defect for each other file with a fault and a body of its own', async () => {
    const files = (await scenarios)
      .filter(({ options }) => (options.faults ?? []).length > 0 && !options.eachZone)
      .map(({ file }) => fileStem(file))
    expect(files.length).toBeGreaterThan(0)
    const red = new Set(DEFECTS.map((item) => item.red.id.split('/').slice(0, -1).join('/')))
    expect(new Set(files.filter((stem) => !red.has(stem)))).toEqual(new Set(WITHOUT_DEFECT))
    expect([...red].filter((stem) => stem.endsWith('/each-zone'))).not.toEqual([])
  })

  test.for(WITHOUT_DEFECT)('%s looks for lost writes', (stem) => {
    expect(readFileSync(`${INSTALL_ROOT}/scenarios/${stem}.scenario.ts`, 'utf8')).toMatch(
      /await .*\.(toHaveLostNothing|toHaveTheirLossMeasured|toHaveTheSameRows)\(/,
    )
  })

  test('names scenarios that there are', async () => {
    const ids = (await scenarios).map(({ id }) => id)
    expect(ids).toEqual(expect.arrayContaining(used))
  })
})

describe('seams', () => {
  test('nothing is planted unless it is asked for by name', async () => {
    expect((await loadSeams(''))('cassandra/failover/replicas')).toBe(NO_SABOTAGE)
    await expect(loadSeams('no-such-thing')).rejects.toThrow('There is no sabotage no-such-thing.')
  })

  test('a defect of what is deployed is there for all, any other in its scenario only', async () => {
    const seams = await loadSeams('replication-factor-1,volume-left')
    expect(
      [seams(), seams('cassandra/failover/all-pods')].map(
        (item) => databaseSeams({ seams: item }).replicationFactor,
      ),
    ).toEqual([1, 1])
    expect(seams('cassandra/failover/cleanup').claimsToDelete(['a', 'b'])).toEqual(['b'])
    expect(seams('cassandra/failover/all-pods').claimsToDelete(['a', 'b'])).toEqual(['a', 'b'])
  })

  test('data-not-on-the-claim changes where the claim is mounted and nothing else', async () => {
    const before = await loadManifests(`${INSTALL_ROOT}/manifests/cassandra`)
    const after = sabotageSeams(['data-not-on-the-claim'])().manifests(before)
    const text = JSON.stringify(after)
    expect(text).toContain('"mountPath":"/zonefall-elsewhere"')
    expect(text.replace('/zonefall-elsewhere', '/var/lib/cassandra')).toBe(JSON.stringify(before))
  })
})
