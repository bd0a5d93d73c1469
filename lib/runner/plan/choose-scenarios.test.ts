import { describe, expect, test } from 'vitest'
import { collectScenarios } from '../project/collect.ts'
import { chooseScenarios, type Params } from './choose-scenarios.ts'

/** Only once, because scenario files declare nothing at a second import. */
const known = await collectScenarios()
const idsOf = (params: Partial<Params>) =>
  chooseScenarios(known, { filters: [], ...params }).selected.map(({ id }) => id)

describe('manifests alone choose the test of the loss of a zone', () => {
  test.for([
    ['cassandra', ['outage-1', 'outage-2', 'outage-3']],
    ['mysql', ['outage-1', 'partition', 'outage-2']],
    ['postgresql-sync', ['partition', 'outage-1', 'outage-2']],
  ] as const)('%s: %s', ([setup, first]) => {
    const choice = chooseScenarios(known, { filters: [], manifests: { [setup]: '/db' } })
    expect(choice.selected.slice(0, 3).map((info) => info.id)).toEqual(
      first.map((name) => `${setup}/each-zone/${name}`),
    )
    expect(choice.asksZoneLoss).toBe(true)
  })

  test('a setup without such a scenario is refused, and the hint names others', () => {
    expect(() => idsOf({ manifests: { 'cassandra-migrated': '/db' } })).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('mysql=PATH') }),
    )
  })
})

test.for([
  [{ tier: 'nightly' }, 1],
  [{ tags: ['seed'] }, 1],
  [{ samples: true }, 1],
  [{ filters: ['mysql/clients'] }, 0],
  [{ tier: 'nightly', hasManifestsFlag: false }, 0],
  [{}, 0],
] as const)('-f with %j has %d notes that it leaves out the test of each zone', ([more, count]) => {
  const params = { filters: [], manifests: { mysql: '/db' }, hasManifestsFlag: true, ...more }
  const { notes } = chooseScenarios(known, params)
  expect(notes.filter((note) => note.includes('the test of each zone'))).toHaveLength(count)
})

test('with manifests, a filter, tier or tags choose as usual', () => {
  const manifests = { mysql: '/db' }
  const smoke = idsOf({})
  expect(smoke.length).toBeGreaterThan(1)
  expect(idsOf({ manifests, tier: 'smoke' })).toEqual(smoke)
  expect(idsOf({ manifests, filters: ['mysql/clients'] })).toEqual(
    idsOf({ filters: ['mysql/clients'] }),
  )
  expect(idsOf({ manifests, tags: ['seed'] })).toEqual(idsOf({ tags: ['seed'] }))
  expect(chooseScenarios(known, { filters: [], manifests, tier: 'smoke' })).toEqual(
    expect.not.objectContaining({ asksZoneLoss: true }),
  )
})

test('with -f, a filter that fits the user’s database chooses no other setup', () => {
  const given = { manifests: { mysql: '/db' }, hasManifestsFlag: true }
  const filters = ['each-zone/partition']
  const own = idsOf({ filters: ['mysql/each-zone/partition'] })
  expect(idsOf({ ...given, filters }).filter((id) => !id.startsWith('mysql/'))).toEqual([])
  expect(idsOf({ ...given, filters })).toEqual(expect.arrayContaining(own))
  expect(chooseScenarios(known, { ...given, filters: ['each-zone'] }).asksZoneLoss).toBe(true)
  expect(idsOf({ ...given, filters: [...filters, 'cassandra/cordon'] })).toContain(
    'cassandra/cordon/pending',
  )
  expect(idsOf({ manifests: given.manifests, filters })).toEqual(idsOf({ filters }))
})

test('scenarios that the project’s own manifests fail run only by their full id', () => {
  expect(idsOf({ filters: ['mysql/zone-outage'] })).toEqual([
    'mysql/zone-outage/primary',
    'mysql/zone-outage/replica',
  ])
  expect(idsOf({ filters: ['mysql/zone-outage/writes'] })).toEqual(['mysql/zone-outage/writes'])
  expect(idsOf({ tier: 'full' })).not.toContain('mysql/zone-outage/writes')
})

test('only --existing chooses the scenarios of a running database, and no others', () => {
  const settings = { databases: { mysql: { existing: 'shop/orders' } } }
  const own = idsOf({ filters: ['existing/each-zone'] })
  expect(idsOf({ existing: 'shop/users' })).toEqual(own)
  expect(idsOf({ existing: 'mysql', settings, filters: ['each-zone'] })).toEqual(own)
  expect(idsOf({ filters: ['each-zone'] })).not.toContain(own[0])
  expect(() => idsOf({ existing: 'shop/users', filters: ['mysql'] })).toThrow(
    '--existing runs only',
  )
  expect(() => idsOf({ existing: 'orders' })).toThrow('does not name a running database')
})

test("a sample's name chooses its trials if it has nothing else", () => {
  const files = new Set(idsOf({ filters: ['valkey'] }).map((id) => id.replace(/[^/]+$/, '')))
  expect([...files]).toEqual(['valkey/each-zone/'])
  expect(() => idsOf({ filters: ['zone-outage/writ'] })).toThrow('matches only scenarios')
})
