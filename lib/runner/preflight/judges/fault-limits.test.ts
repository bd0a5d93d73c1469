import type { V1Node } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { FAULT_NAMES, type FaultName } from '../../../base/model/scenario.ts'
import type { Capability } from '../../../base/model/target.ts'
import { firstSentence } from '../../../base/std/text.ts'
import { isForbiddenByAws, unmetNeeds } from '../../project/unmet-needs.ts'
import { type FaultLimits, faultLimits, type LimitFacts, withLimits } from './fault-limits.ts'
import { targetLike } from '../testing/target-like.ts'

const nodeOf = (id: string, labels: Record<string, string>): V1Node => ({
  metadata: { name: id, labels },
  spec: { providerID: `aws:///us-east-1a/${id}` },
})
const managed = nodeOf('i-1', { 'eks.amazonaws.com/nodegroup': 'db' })
const pooled = nodeOf('i-2', { 'karpenter.sh/nodepool': 'db' })
const labelled = nodeOf('i-1', { ...managed.metadata?.labels, team: 'db' })
const instance = { id: 'i-1', ownerId: '1', tags: {} }
const spot = { instances: [{ ...instance, isSpot: true }] }
const unaddressed = { instances: [{ ...instance, losesAddressAtStop: true }] }
const disks = { instances: [{ ...instance, hasInstanceStore: true }] }
const repair = (nodegroupName: string, minRepairWaitTimeMins: number): Partial<LimitFacts> => {
  const nodeRepairConfig = { enabled: true, nodeRepairConfigOverrides: [{ minRepairWaitTimeMins }] }
  return { nodeGroups: [{ nodegroupName, nodeRepairConfig }] }
}
const growing = (value: string): Partial<LimitFacts> => ({
  nodes: [managed, pooled],
  growing: [
    {
      name: `karpenter/${value}`,
      label: { key: 'karpenter.sh/nodepool', value },
      zones: [],
      taints: [],
      mayEraseDisks: false,
    },
  ],
})
const handler = (value: string, replicas = 1): Partial<LimitFacts> => {
  const containers = [{ name: 'c', env: [{ name: 'ENABLE_SQS_TERMINATION_DRAINING', value }] }]
  return { deployments: [{ spec: { replicas, selector: {}, template: { spec: { containers } } } }] }
}

const limits = (facts: Partial<LimitFacts>): Promise<FaultLimits> =>
  faultLimits(FAULT_NAMES, {
    nodes: [managed],
    instances: [instance],
    nodeGroups: [],
    consent: {},
    sharedSubnet: undefined,
    whyNoRootPods: () => Promise.resolve(undefined),
    ...facts,
  })

const TERMINATIONS: FaultName[] = ['terminate-instance', 'interrupt-instance']
const STOPS = ['stop-instance', 'power-cut', 'out-of-service', 'zone-outage', 'two-zone-outage']

test.for<[string, Partial<LimitFacts>, string[]]>([
  ['ordinary nodes', {}, []],
  ['Spot', spot, STOPS],
  ['Spot out of scope', { instances: [{ ...instance, id: 'i-9', isSpot: true }] }, []],
  ['a public address that a stop takes away', unaddressed, STOPS],
  ['local disks', disks, [...STOPS, ...TERMINATIONS]],
  ['local disks that may be erased', { ...disks, consent: { eraseDisksOf: ['db'] } }, []],
  ['local disks, if all may be erased', { ...disks, consent: { eraseDisksOf: ['*'] } }, []],
  ['Karpenter', { nodes: [managed, pooled] }, [...STOPS, ...TERMINATIONS, 'reboot-instance']],
  ['a NodePool that may grow', growing('db'), [...STOPS, 'reboot-instance']],
  [
    'a NodePool, if only another may grow',
    growing('web'),
    [...STOPS, ...TERMINATIONS, 'reboot-instance'],
  ],
  ['a termination handler with a queue', handler('true'), STOPS],
  ['a termination handler without a queue', handler('false'), []],
  ['a termination handler without pods', handler('true', 0), []],
  ['a label set by hand', { nodes: [labelled], groups: ['team=db'] }, [...TERMINATIONS]],
  [
    'a label that the node group sets',
    {
      nodes: [labelled],
      groups: ['team=db'],
      nodeGroups: [{ nodegroupName: 'db', labels: { team: 'db' } }],
    },
    [],
  ],
  ["the label with a group's name", { groups: ['eks.amazonaws.com/nodegroup=db'] }, []],
  ['a shared subnet', { sharedSubnet: 'it is shared' }, []],
  [
    'a shared subnet without privileged pods',
    { sharedSubnet: 'it is shared', whyNoRootPods: async () => 'no root' },
    ['zone-partition', 'zone-packet-loss', 'zone-link-cut', 'zone-delay'],
  ],
  [
    'a ban on privileged pods',
    { whyNoRootPods: async () => 'no root' },
    ['zone-packet-loss', 'zone-link-cut', 'zone-delay'],
  ],
  ['late repair', repair('db', 30), []],
  ['early repair out of scope', repair('web', 10), []],
  ['early repair', repair('db', 10), [...STOPS, 'reboot-instance', 'zone-partition']],
])('faults that are ruled out by %s', async ([, facts, faults]) => {
  const { impossible = {}, freezesBecause } = await limits(facts)
  expect(Object.keys(impossible).toSorted()).toEqual(faults.toSorted())
  expect(freezesBecause).toBeUndefined()
})

test('only in a shared subnet, a partition does without the network ACL', async () => {
  const target = targetLike({ capabilities: ['outage', 'nacl'] })
  expect(withLimits(target, await limits({}))).toEqual(target)
  expect(withLimits(target, await limits({ sharedSubnet: 'it is shared' }))).toEqual({
    ...target,
    capabilities: ['outage'],
    missing: { nacl: 'it is shared' },
  })
})

const consent = { freezeNodesOf: ['db'] }

test.for<[string, Partial<LimitFacts>, RegExp]>([
  ['the consent is from before freezes', { consent: {} }, /"freezeNodesOf" .* not name db$/],
  ['it names only a group like the pool', { nodes: [managed, pooled] }, /not name karpenter\/db$/],
  ['pods may not be privileged', { whyNoRootPods: async () => 'no root' }, /because no root$/],
  ['the nodes would be repaired', repair('db', 10), /because node auto-repair/],
])('no freeze if %s', async ([, facts, why]) => {
  const { impossible, freezesBecause } = await limits({ ...spot, consent, ...facts })
  expect([impossible?.['zone-outage'], freezesBecause]).toEqual([
    expect.stringMatching(why),
    undefined,
  ])
})

test('a freeze replaces the outage, except in scenarios that need EC2', async () => {
  const found = await limits({ ...spot, consent })
  const target = targetLike({ capabilities: ['outage', 'ec2'], ...found })
  const unmet = (...capabilities: Capability[]): string[] => {
    const options = { tags: [], faults: ['zone-outage'], needs: { capabilities } } as const
    return unmetNeeds({ id: 'a/b/c', file: 'f', title: 't', options }, target)
  }
  expect(unmet('outage')).toEqual([])
  expect(unmet('outage', 'ec2')).toEqual([
    "a real power cut (EC2 can't stop the Spot instances of db)",
  ])
})

test('nodes that would lose their public addresses are frozen, if the consent allows it', async () => {
  const { impossible, freezesBecause } = await limits({ ...unaddressed, consent })
  expect(impossible).not.toHaveProperty('zone-outage')
  expect(freezesBecause).toMatch(/^a stopped node of db would lose its public address/)
})

test('an answer that quotes only the first sentence still says how to allow a freeze', async () => {
  const { impossible } = await limits({ nodes: [managed, pooled] })
  expect(firstSentence(`needs the fault zone-outage (${impossible?.['zone-outage']})`)).toContain(
    '"freezeNodesOf" in the consent does not name db, karpenter/db)',
  )
})

const AUTO_LABELS = { 'karpenter.sh/nodepool': 'db', 'eks.amazonaws.com/compute-type': 'auto' }
const onAutoMode = (allowed: LimitFacts['consent'], more: Partial<LimitFacts> = {}) =>
  limits({ ...growing('db'), nodes: [nodeOf('i-1', AUTO_LABELS)], consent: allowed, ...more })
const using = (faults: FaultName[], capabilities: Capability[] = []) => ({
  id: 'a/b/c',
  file: 'f',
  title: 't',
  options: { tags: [], faults, needs: { capabilities } },
})

test('a role that may not create volumes rules out only the restore', async () => {
  expect((await limits({ mayMakeVolumes: false })).impossible).toEqual({
    'restore-volume': expect.stringContaining('the roles that init writes now'),
  })
})

test('a scenario is told all that its faults lack, also what it has not named', () => {
  const target = targetLike({ kind: 'kubeconfig', capabilities: ['exec'] })
  expect(
    unmetNeeds(using(['interrupt-instance', 'zone-delay', 'capacity-outage']), target),
  ).toEqual([
    expect.stringContaining('the capability ec2'),
    expect.stringContaining('the fault zone-delay'),
    expect.stringContaining('the fault capacity-outage'),
  ])
})

test('Auto Mode rules out what AWS forbids, and a restore', async () => {
  const { impossible = {} } = await onAutoMode({ freezeNodesOf: ['auto-mode/db'] })
  expect(Object.keys(impossible).toSorted()).toEqual([
    'out-of-service',
    'power-cut',
    'reboot-instance',
    'restore-volume',
    'slow-volume',
    'stall-volume',
    'stop-instance',
    'two-zone-outage',
    'zone-volume-stall',
  ])
})

test('a termination that only the role rules out is not forbidden for good', async () => {
  const found = await onAutoMode({}, { mayDeleteNodes: false })
  expect(found.impossible?.['terminate-instance']).toContain('may not delete a node')
  expect(isForbiddenByAws(using(['terminate-instance']), found)).toBe(false)
  expect(isForbiddenByAws(using(['zone-outage']), found)).toBe(false)
  expect(isForbiddenByAws(using(['zone-outage'], ['ec2']), found)).toBe(true)
  expect(isForbiddenByAws(using(['cordon-zone', 'power-cut']), found)).toBe(true)
})

const CUT = { faults: ['zone-partition'] } as const

test.for<[string, LimitFacts['consent'], Partial<LimitFacts>, string]>([
  ['a freeze is allowed', { ...CUT, freezeNodesOf: ['auto-mode/db'] }, {}, 'freezesBecause'],
  ['only a partition is allowed', CUT, {}, 'cutsOffBecause'],
  ['the subnet is shared', CUT, { sharedSubnet: 'it is shared' }, 'none'],
  ['neither is allowed', { faults: ['zone-outage'] }, {}, 'none'],
  ['the nodes are Spot instances', CUT, { ...spot, nodes: [managed] }, 'none'],
])('the outage on Auto Mode if %s', async ([, allowed, more, method]) => {
  const found = await onAutoMode(allowed, more)
  const methods = ['freezesBecause', 'cutsOffBecause'].filter((key) => key in found)
  expect(methods).toEqual(method === 'none' ? [] : [method])
  expect('zone-outage' in (found.impossible ?? {})).toBe(method === 'none')
})

test("a cut of the network doesn't replace the outage of a scenario", async () => {
  const target = targetLike({ capabilities: ['outage', 'nacl'], ...(await onAutoMode(CUT)) })
  expect(unmetNeeds(using(['zone-outage']), target)).toEqual([
    expect.stringMatching(/^an outage that stops the servers/),
  ])
})
