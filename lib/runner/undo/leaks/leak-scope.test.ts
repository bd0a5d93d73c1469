import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { V1Node } from '@kubernetes/client-node'
import { afterEach, expect, test, vi } from 'vitest'
import type { Undo } from '../../../base/model/journal.ts'
import { Journal } from '../../run/journal.ts'
import type { ResourceSnapshot } from '../../run/records.ts'
import { leakScope, withoutReplacements } from './leak-scope.ts'
import * as leaks from './leaks.ts'
import { compareResourceSnapshots } from './leaks.ts'

afterEach(() => void vi.restoreAllMocks())

/** In the words of all releases. */
const AT_START: ResourceSnapshot = {
  Node: { n1: 'schedulable in a', n2: 'schedulable in b' },
  Instance: { 'i-1': 'running in a', 'i-2': 'running in b' },
  AutoScalingGroup: { g: 'capacity 2, suspended: nothing' },
  Subnet: { 's-1': 'under acl-1', 's-2': 'under acl-1' },
}
const TAINT = { key: 'node.kubernetes.io/out-of-service', value: 'r', effect: 'NoExecute' }
const UNDOS: readonly Undo[] = [
  { kind: 'set-unschedulable', node: 'n1', value: false, mark: 'r' },
  { kind: 'remove-taint', node: 'n1', ...TAINT },
  { kind: 'start-instances', instances: [{ id: 'i-1', node: 'n1' }] },
  { kind: 'resume-processes', group: 'g', processes: ['Launch'], instances: [] },
  { kind: 'restore-acl-association', subnetId: 's-1', aclId: 'acl-1', token: 't' },
  { kind: 'release-node', node: 'n2', annotation: 'a', mark: 'r' },
]

/** The leaks of a run that has made these changes, if these kinds differ from the start. */
async function leaksWith(
  now: ResourceSnapshot,
  { kind = 'eks', cordonedBy = 'zonefall', undos = UNDOS } = {},
): Promise<string[]> {
  const dir = mkdtempSync(join(tmpdir(), 'zonefall-scope-'))
  const journal = new Journal(join(dir, 'journal.ndjson'))
  try {
    for (const undo of undos) {
      await journal.change({ scenario: 's', scope: 'scenario', action: 'a', undo }, async () => {})
    }
    vi.spyOn(leaks, 'takeResourceSnapshot').mockResolvedValue({ ...AT_START, ...now })
    const fieldsV1 = { 'f:spec': { 'f:unschedulable': {} } }
    const node: V1Node = { metadata: { managedFields: [{ manager: cordonedBy, fieldsV1 }] } }
    // It reads nothing else of them.
    const cluster = Object.create({ core: { readNode: async () => node } })
    const target = Object.create({ kind, namespace: 'db' })
    const { look, isOurs } = leakScope({ id: 'r', cluster, target, before: AT_START, journal })
    return compareResourceSnapshots(AT_START, await look(), isOurs)
  } finally {
    journal.close()
    rmSync(dir, { recursive: true })
  }
}

const n1 = (state: string): ResourceSnapshot => ({ Node: { ...AT_START['Node'], n1: state } })

test.for<[string, ResourceSnapshot]>([
  ['a resized group', { AutoScalingGroup: { g: 'capacity 3, suspended: nothing' } }],
  ['another suspended process', { AutoScalingGroup: { g: 'capacity 2, suspended: AZRebalance' } }],
  ['a new instance', { Instance: { ...AT_START['Instance'], 'i-3': 'running in b' } }],
  ['a replaced instance', { Instance: { 'i-1': 'running in a', 'i-3': 'pending in b' } }],
  ['an instance that others stop', { Instance: { 'i-1': 'running in a', 'i-2': 'stopped in b' } }],
  ['a touched instance that ends', { Instance: { 'i-1': 'shutting-down in a' } }],
  [
    'removed machines, touched or not',
    { Node: {}, Instance: {}, AutoScalingGroup: {}, Subnet: {} },
  ],
  ['a cordon of a node that was only held', { Node: { n2: 'cordoned in b' } }],
  ['another taint on a touched node', n1('schedulable in a with taints ToBeDeleted=1:NoSchedule')],
  ["another subnet's new ACL", { Subnet: { 's-1': 'under acl-1', 's-2': 'under acl-2' } }],
])('%s is a leak only on the run’s own lab', async ([, now]) => {
  expect(await leaksWith(now)).toEqual([])
  expect(await leaksWith(now, { kind: 'lab' })).not.toEqual([])
})

test.for<[string, ResourceSnapshot]>([
  ['Node n1', n1('cordoned in a')],
  ['Node n1', n1(`schedulable in a with taints a:NoSchedule, ${TAINT.key}=r:NoExecute`)],
  ['Node n1', n1('schedulable in a with taints node.kubernetes.io/unreachable:NoExecute')],
  ['Instance i-1', { Node: {}, Instance: { 'i-1': 'stopped in a' } }],
  ['Instance i-9', { Instance: { 'i-9': "running in a, with the run's tag" } }],
  ['AutoScalingGroup g', { AutoScalingGroup: { g: 'capacity 3, suspended: AZRebalance, Launch' } }],
  ['Subnet s-1', { Subnet: { 's-1': 'under acl-9' } }],
  ['NetworkAcl acl-9', { NetworkAcl: { 'acl-9': 'present' } }],
  ['Pod db/a', { Pod: { 'db/a': 'present' } }],
])('on a shared cluster, what the run left of %s is found (%#)', async ([name, now]) => {
  expect(await leaksWith(now)).toEqual([expect.stringMatching(`^${name} `)])
})

test('a touched node that somebody drains is no leak, unless the journal is too old to tell', async () => {
  const now = n1('cordoned in a')
  expect(await leaksWith(now, { cordonedBy: 'kubectl' })).toEqual([])
  const undos: Undo[] = [{ kind: 'set-unschedulable', node: 'n1', value: false }]
  expect(await leaksWith(now, { cordonedBy: 'undici', undos })).toHaveLength(1)
})

const before = {
  Instance: { 'i-1': 'running in a', 'i-2': 'running in b' },
  Node: { 'node-1': 'schedulable in a', 'node-2': 'schedulable in b' },
  Volume: { 'vol-1': 'in-use, attached to i-1' },
  VolumeAttachment: { 'of pv-1 to node-1': 'present' },
}
const replacement = {
  kind: 'await-replacement',
  group: 'g',
  zone: 'a',
  count: 1,
  instance: { id: 'i-1', node: 'node-1' },
} as const

test('a replacement in the same zone stands for what it replaces, also where others name it', () => {
  const after = {
    Instance: { 'i-2': 'running in b', 'i-3': 'running in a' },
    Node: { 'node-2': 'schedulable in b', 'node-3': 'schedulable in a' },
    Volume: { 'vol-1': 'in-use, attached to i-3' },
    VolumeAttachment: { 'of pv-1 to node-3': 'present' },
  }
  expect(
    compareResourceSnapshots(before, withoutReplacements(before, after, [replacement])),
  ).toEqual([])
  expect(compareResourceSnapshots(before, withoutReplacements(before, after, []))).toHaveLength(7)
})

test('a replacement in another zone, or none, is told', () => {
  const elsewhere = {
    Instance: { 'i-2': 'running in b', 'i-3': 'running in b' },
    Node: { 'node-2': 'schedulable in b', 'node-3': 'schedulable in b' },
    Volume: { 'vol-1': 'available' },
  }
  const told = compareResourceSnapshots(
    before,
    withoutReplacements(before, elsewhere, [replacement]),
  )
  expect(told).toEqual(
    expect.arrayContaining([
      'Instance i-1 is gone, but was there before.',
      'Instance i-3 is left (running in b).',
    ]),
  )
  const none = { ...before, Instance: { 'i-2': 'running in b' } }
  expect(
    compareResourceSnapshots(before, withoutReplacements(before, none, [replacement])),
  ).toEqual(['Instance i-1 is gone, but was there before.'])
})

test('one that was not replaced after all is left as it is', () => {
  expect(withoutReplacements(before, before, [replacement])).toEqual(before)
})
