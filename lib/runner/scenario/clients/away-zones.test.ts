import { expect, test } from 'vitest'
import { awayZones } from './away-zones.ts'

test('a silent pod is away only if its own node was hit', () => {
  const caused = [{ name: 'terminate-instance', state: 'active', plan: { touches: ['node/2'] } }]
  const places = { agents: [{ zone: 'a', node: '1', laterNodes: ['2'] }], healedBefore: [] }
  const isAway = awayZones({ context: Object.create({ faultState: { caused } }), places })
  expect([isAway('a', 3000, 0), isAway('a', 3000, 1)]).toEqual([false, true])
})

test.for<[string, string, string, number, boolean]>([
  ['zone-outage', 'injecting', 'zone/a', 1000, false],
  ['zone-outage', 'injecting', 'zone/a', 3000, true],
  ['zone-outage', 'healing', 'zone/a', 3000, true],
  ['zone-outage', 'healing', 'zone/a', 1000, false],
  ['zone-outage', 'active', 'zone/b', 3000, false],
  ['zone-partition', 'active', 'zone/a', 0, true],
  ['terminate-instance', 'healed', 'node/of-a', 3000, true],
  ['terminate-instance', 'active', 'node/of-a', 1000, false],
  ['terminate-instance', 'active', 'node/other', 3000, false],
  ['drain-zone', 'active', 'zone/a', 3000, false],
  ['cordon-zone', 'active', 'zone/a', 3000, false],
  ['zone-packet-loss', 'active', 'zone/a', 3000, false],
])(
  '%s (%s) of %s, and silence for %i ms: a is away: %s',
  ([name, state, hit, silentMs, isAway]) => {
    const caused = [{ name, state, plan: { touches: [hit] } }]
    const context = Object.create({ faultState: { caused } })
    const agents = [{ zone: 'a', node: 'of-a' }]
    expect(awayZones({ context, places: { agents, healedBefore: [] } })('a', silentMs)).toBe(isAway)
    const places = { agents, healedBefore: context.faultState.caused }
    expect(awayZones({ context, places })('a', silentMs)).toBe(false)
  },
)
