import { expect, test } from 'vitest'
import type { DatabaseView } from '../../base/model/database-definition.ts'
import { mongodbFacts } from './facts.ts'
import { type Details, type Options, review } from './review.ts'

/** Each letter is the zone of a member. The first is the primary, and the first three vote. */
function viewOf(zones: string, w: Options['w']): DatabaseView<Options, Details> {
  const set = { primary: 'db-0', voters: ['db-0', 'db-1', 'db-2'], defaultW: 'majority' }
  const servers = zones.split('').map((zone, at) => ({
    zone,
    pod: `db-${at}`,
    ip: '',
    problems: [],
    isPrimary: at === 0,
    details: { ...set, me: `db-${at}`, isElectable: at < 3 },
  }))
  return { setup: 'orders', options: { w }, servers, helpers: {} }
}

test.for([
  ['abc', 'default', []],
  ['abc', 1, ['async-commits a']],
  ['abc', 2, []],
  ['abca', 2, ['async-commits a']],
  ['abcc', 2, ['async-commits c']],
  // No member in d can be elected.
  ['abcdd', 2, []],
  ['abcc', 3, ['commits-need-zone c']],
  ['abbc', 'majority', ['majority-in-one-zone b']],
] as const)('members in %j with w: %j: %j', ([members, w, expected]) => {
  const { risks = [] } = review(viewOf(members, w))
  expect(risks.flatMap(({ id, zones = [] }) => zones.map((zone) => `${id} ${zone}`))).toEqual(
    expected,
  )
})

test.for([
  ['ab', ['data-loss']],
  ['abca', []],
] as const)(
  'members in %j and an arbiter, without the role clusterMonitor: %j',
  ([zones, effects]) => {
    const view = viewOf(zones, 'default')
    const details = { me: 'db', primary: 'db-0', isElectable: true }
    const servers = view.servers.map((server) => Object.assign(server, { details }))
    const arbiter = [{ pod: 'arbiter-0', zone: 'c', ip: '', problems: [], isArbiter: true }]
    const { risks = [] } = review({ ...view, servers, helpers: { arbiter } })
    expect(risks.map(({ effect }) => effect)).toEqual(effects)
  },
)

test.for([
  ['default', ['commits-need-zone a', 'commits-need-zone b']],
  [2, ['commits-need-zone a', 'commits-need-zone b']],
  [1, ['async-commits a']],
] as const)('a delayed member in c with w: %j: %j', ([w, expected]) => {
  const view = viewOf('abc', w)
  for (const { details } of view.servers) Object.assign(details!, { delayed: ['db-2'] })
  const { risks = [] } = review(view)
  expect(risks.flatMap(({ id, zones = [] }) => zones.map((zone) => `${id} ${zone}`))).toEqual(
    expected,
  )
})

test('names the write concern, and a voter whose zone is unknown', () => {
  expect(review(viewOf('ab', 'default'))).toEqual({
    risks: [],
    answered: [],
    conditions: [expect.stringContaining("w: 'majority'"), expect.stringContaining('db-2')],
  })
})

test.for([{ w: 0 }, { w: '0' }, { w: 1.5 }, { journal: true }, { wait: 1 }])(
  'refuses the options %j',
  (given) => {
    expect(() => mongodbFacts.options(given)).toThrow(`"${Object.keys(given).join()}"`)
  },
)

test.for([
  ['abc', 'majority', []],
  ['aab', 'majority', ['majority-in-one-zone']],
  ['abc', 3, ['commits-need-zone']],
] as const)('members in %j with w: %j stop without a because of %j', ([members, w, ids]) => {
  const view = viewOf(members, w)
  const servers = view.servers.filter(({ zone }) => zone !== 'a')
  expect(mongodbFacts.diagnose({ ...view, servers }, 'a').map(({ id }) => id)).toEqual(ids)
})
