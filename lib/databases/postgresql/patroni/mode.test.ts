import { expect, test } from 'vitest'
import { answersFor, manifest } from '../../../discovery/survey/testing/manifests.ts'
import { assess, type TestObject } from '../../../discovery/survey/testing/objects.ts'

const CLEAR = 'no-risk-found'
const NEEDS_ZONE = 'commits-need-zone'
const SYNC = 'synchronous_mode: true'
const STRICT = `${SYNC}, synchronous_mode_strict: true`
const QUORUM = 'synchronous_mode: quorum, synchronous_mode_strict: true'
const REPORTING = 'nofailover: true, nosync: true'

const labels = { 'cluster-name': 'pg' }
const set = (name: string, pods: number, file: string, more = {}): TestObject[] =>
  manifest(name, 'patroni', pods, { file, labels, spread: labels, ...more })
const main = (pods: number, dcs: string): TestObject[] =>
  set('pg', pods, `bootstrap: { dcs: { ${dcs} } }`)
const tagged = (pods: number, tags: string): TestObject[] =>
  set('pg-more', pods, `tags: { ${tags} }`)

test.for<[pods: number, dcs: string, tagged: number, tags: string, expected: string]>([
  [2, STRICT, 1, REPORTING, NEEDS_ZONE],
  [2, QUORUM, 1, 'sync_priority: 0', NEEDS_ZONE],
  [2, STRICT, 1, 'nostream: true', NEEDS_ZONE],
  [2, STRICT, 1, 'nofailover: true', CLEAR],
  [2, SYNC, 1, REPORTING, CLEAR],
  [2, STRICT, 1, 'nosync: "${UNSET}"', 'cant-tell'],
  [3, STRICT, 1, REPORTING, CLEAR],
  // Without nofailover it can be the first primary, and its neighbour then confirms the commits.
  [3, STRICT, 1, 'nosync: true', 'async-commits'],
  [1, STRICT, 2, 'nofailover: true', 'no-failover'],
  [1, STRICT, 2, 'failover_priority: -1', 'no-failover'],
  [1, STRICT, 2, 'failover_priority: 0, nofailover: false', CLEAR],
  [1, 'synchronous_mode: quorum', 2, 'nosync: true', 'no-failover'],
  [1, 'synchronous_mode: false', 2, 'nosync: true', 'async-commits'],
])('%i servers with "%s", and %i with "%s": %s', ([pods, dcs, more, tags, expected]) => {
  expect(answersFor([main(pods, dcs), tagged(more, tags)])).toEqual([expected])
})

test('the risk names the tag and its workload', () => {
  expect(assess(main(2, STRICT), tagged(1, REPORTING))[0]?.risks[0]).toMatchObject({
    severity: 'high',
    reason: expect.stringContaining("With nosync: true, pg-more doesn't count."),
    fix: 'Run servers without nosync: true in 3 zones.',
  })
  expect(assess(main(1, STRICT), tagged(2, 'nofailover: true'))[0]?.risks[0]).toMatchObject({
    severity: 'high',
    fix: "Remove nofailover: true from Patroni's configuration in pg-more.",
  })
})

test('a tag that only a script shows clears no risk', () => {
  const container = { command: ['sh', '-c', `echo "tags: { ${REPORTING} }" >> f`] }
  expect(answersFor([main(3, STRICT), set('pg-more', 1, '', { container })])).toEqual(['cant-tell'])
})

test.for([STRICT, QUORUM])('Patroni lowers synchronous_node_count to 1 with "%s"', (mode) => {
  const dcs = `${mode}, synchronous_node_count: 2`
  expect(answersFor([main(3, dcs)])).toEqual([CLEAR])
  expect(answersFor([main(2, dcs)])).toEqual([NEEDS_ZONE])
})
