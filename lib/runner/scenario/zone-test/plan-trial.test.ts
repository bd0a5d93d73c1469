import type { V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { node, outageFacts, pod } from '../../preflight/testing/outage-facts.ts'
import { limitTrial, planTrial, podsMovedEarly } from './plan-trial.ts'

const members = [
  { pod: 'db-0', zone: 'a' },
  { pod: 'db-1', zone: 'b' },
]
const setting = { zones: ['a', 'b'], review: { members }, runOptions: {} }

test('only a primary that is the only writer must never overlap with another', () => {
  const reviews = [{ primary: 'db-0' }, { primary: 'db-0', hasManyWriters: true }, {}] as const
  const plans = reviews.map((review) =>
    planTrial('a', {}, { ...setting, review: { ...review, members } }),
  )
  expect(plans.map(({ hasOneWriter }) => hasOneWriter)).toEqual([true, false, false])
})

test('a trial knows whether its zone has the primary', () => {
  const review = { members, primary: 'db-0' }
  const plans = ['a', 'b'].map((zone) => planTrial(zone, {}, { ...setting, review }))
  expect(plans.map(({ hasPrimary }) => hasPrimary)).toEqual([true, false])
})

test("the goal replaces the scenario's limit", () => {
  const runOptions = { goals: { rtoMs: 5000 } }
  expect(planTrial('a', { withinSeconds: 9 }, setting)).toMatchObject({
    limitMs: 9000,
    others: ['b'],
  })
  expect(planTrial('a', { withinSeconds: 9 }, setting).limitMs).toBe(9000)
  expect(planTrial('a', { withinSeconds: 9 }, { ...setting, runOptions }).limitMs).toBe(5000)
})

test('a trial needs clients in another zone', () => {
  expect(() => planTrial('a', {}, { ...setting, zones: ['a'] })).toThrow('needs 2 zones')
})

test('a zonal shift has the limit of an outage, because it is meant to keep the service up', () => {
  const plan = planTrial('a', { fault: 'zonal-shift' }, setting)
  expect([plan.hasNoLimit, plan.limitMs, plan.holdMs]).toEqual([undefined, 150_000, 90_000])
})

test('a sick zone lasts 90 s, needs no failover, and has a limit only if one is given', () => {
  const members = [
    { pod: 'db-0', zone: 'a' },
    { pod: 'db-1', zone: 'c' },
  ]
  const three = { ...setting, zones: ['a', 'b', 'c'], review: { primary: 'db-0', members } }
  const fault = 'zone-link-cut'
  expect(planTrial('a', { fault }, three)).toMatchObject({
    towards: 'c',
    holdMs: 90_000,
    hasPrimary: false,
    hasNoLimit: true,
  })
  const others = [
    planTrial('a', { fault, withinSeconds: 1 }, three),
    planTrial('a', { fault }, { ...three, runOptions: { goals: { rtoMs: 1 } } }),
    planTrial('a', {}, three),
  ]
  expect(others.map(({ hasNoLimit, towards, holdMs }) => [hasNoLimit, towards, holdMs])).toEqual([
    [undefined, 'c', 90_000],
    [undefined, 'c', 90_000],
    [undefined, undefined, 0],
  ])
})

const limited = (given: Parameters<typeof outageFacts>[0], longMs = 375_000) =>
  limitTrial(planTrial('a', {}, setting), longMs, outageFacts(given), ['a1'])

test('the long outage needs consent to its evictions, and the answer says how to give it', () => {
  const pods = [pod('shop')]
  expect(limited({ pods })).toMatchObject({
    plan: { holdMs: 0, deadline: { ms: 240_000 } },
    longMs: 0,
    conditions: [expect.stringMatching(/--quick.*add shop to "evictions"/)],
  })
  expect(limited({ pods, consent: { evictions: 'shop' } })).toEqual({
    plan: { ...planTrial('a', {}, setting), holdMs: 375_000 },
    longMs: 375_000,
    conditions: [],
  })
})

test('the long outage ends before the repair of GKE, but not before that of AKS', () => {
  const trials = ['gce://p/a/a1', 'azure:///a1'].map((providerID) =>
    limited({ nodes: [node('a1', { providerID })] }),
  )
  expect(trials.map(({ plan, longMs }) => [longMs, plan.holdMs, plan.deadline?.ms])).toEqual([
    [375_000, 375_000, 480_000],
    [0, 0, 240_000],
  ])
})

const ownerReferences = [{ kind: 'ReplicaSet', apiVersion: 'apps/v1', name: 'web', uid: 'u' }]

test('with postponed evictions no outage counts as long, and none waits until it fails', () => {
  const { plan, longMs } = limited({ pods: [pod('shop', 30, { ownerReferences })] }, 105_000)
  expect([longMs, plan.deadline?.ms]).toEqual([0, 140_000])
})

const movable = outageFacts({ pods: [pod('shop', 30, { ownerReferences })] })

test.for<[string, number, Parameters<typeof outageFacts>[0]]>([
  ['no ReplicaSet would replace the pod', 150_000, { pods: [pod('shop', 30)] }],
  ['the pod would move only after the limit', 60_000, movable],
  ['the consent ends the fault before the limit', 600_000, movable],
  [
    'the target has short timers',
    150_000,
    { ...movable, target: { ...movable.target, hasShortTimers: true } },
  ],
])('a postponed eviction ends no trial early if %s', ([, limitMs, given]) => {
  const { plan } = limitTrial(
    planTrial('a', { withinSeconds: limitMs / 1000 }, setting),
    0,
    outageFacts(given),
    ['a1'],
  )
  expect(plan.deadline?.ms).toBe(240_000)
})

test('a short trial names the postponed evictions, and no long outage', () => {
  expect(limited(movable, 0).conditions).toEqual([expect.stringContaining('Pods of shop tolerate')])
})

test('a sick zone evicts nothing, so it has no deadline', () => {
  const plan = planTrial('a', { fault: 'zone-link-cut' }, setting)
  expect(limitTrial(plan, 0, movable, ['a1'])).toEqual({ plan, longMs: 0, conditions: [] })
})

test('a plan has a second failure only if the scenario asks for one', () => {
  expect(planTrial('a', { secondFailure: 'restart' }, setting).secondFailure).toBe('restart')
  expect(planTrial('a', {}, setting)).not.toHaveProperty('secondFailure')
})

const replica = (nodeName: string, { seconds = 30, uid = 'u', status = 'True' } = {}) => {
  const owners = ownerReferences.map((owner) => ({ ...owner, uid }))
  const one = pod('shop', seconds, { ownerReferences: owners })
  Object.assign(one.spec ?? {}, { nodeName })
  return Object.assign(one, { status: { conditions: [{ type: 'Ready', status }] } })
}
const short = { ...movable.target, hasShortTimers: true }

test.for<[string, V1Pod[], number]>([
  ['the only pod', [replica('a1')], 1],
  ['two of three', [replica('a1'), replica('a1'), replica('b1')], 2],
  ['the only Ready pod', [replica('a1'), replica('b1', { status: 'False' })], 1],
  ['a pod beside another Deployment', [replica('a1'), replica('b1', { uid: 'other' })], 1],
  ['one of two', [replica('a1'), replica('b1')], 0],
  ['a pod that waits as on EKS', [replica('a1', { seconds: 300 })], 0],
  ['a pod without a Deployment', [Object.assign(replica('a1'), { metadata: { name: 'db-0' } })], 0],
])('the pods that short timers move early: %s', ([, pods, count]) => {
  const facts = outageFacts({ target: short, pods })
  expect(podsMovedEarly(planTrial('a', {}, setting), facts, ['a1'])).toHaveLength(count)
})

test('no pod moves early with the timers of EKS, or out of a sick zone', () => {
  const pods = [replica('a1')]
  const sick = planTrial('a', { fault: 'zone-link-cut' }, setting)
  expect(podsMovedEarly(planTrial('a', {}, setting), outageFacts({ pods }), ['a1'])).toEqual([])
  expect(podsMovedEarly(sick, outageFacts({ target: short, pods }), ['a1'])).toEqual([])
})

test('a trial gets the goals for the latency and for the returning server', () => {
  const runOptions = { goals: { p99Ms: 100 }, catchUp: { goalMs: 300_000 } }
  expect(planTrial('a', {}, { ...setting, runOptions })).toMatchObject({
    p99Ms: 100,
    catchUp: { goalMs: 300_000 },
  })
})

test.for([
  [{ rate: 3000 }, 60_000],
  [{ rate: 3000, holdMs: 5000 }, 60_000],
  [{ rate: 3000, holdMs: 90_000 }, 90_000],
  [{ holdMs: 5000 }, 5000],
] as const)('a fault at a stated rate lasts at least 60 s: %j', ([runOptions, holdMs]) => {
  expect(planTrial('a', {}, { ...setting, runOptions }).holdMs).toBe(holdMs)
})

test("a trial gets the run's goal for headroom, and its leave not to carry the load", () => {
  const runOptions = { headroom: 1.5, accept: ['load-not-carried'] }
  expect(planTrial('a', {}, { ...setting, runOptions })).toMatchObject({
    headroom: 1.5,
    acceptsErrors: true,
  })
})
