import { globSync, readFileSync } from 'node:fs'
import type { V1PersistentVolume, V1PersistentVolumeSpec, V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { FAULT_NAMES } from '../../../base/model/scenario.ts'
import { firstSentence } from '../../../base/std/text.ts'
import { idleLossNotes } from '../notes.ts'
import { podIn } from '../testing/neighbours.ts'
import { node, outageFacts } from '../testing/outage-facts.ts'
import { harmfulFaults } from './judge-outages.ts'
import type { VolumeFacts } from './local-volumes.ts'

type Given = Partial<VolumeFacts>
type Spec = Readonly<V1PersistentVolumeSpec>

const HOST = 'kubernetes.io/hostname'
const ZONE = 'topology.kubernetes.io/zone'
const LVM = 'topology.topolvm.io/node'
const claimRef = { namespace: 'shop', name: 'data-orders-0' }
const hostPath = { path: '/var/lib/local-path/orders' }
const labels = { [RUN_LABEL]: 'r' }

const first = node('a1', { providerID: 'aws:///a/i-0a1' })
Object.assign(first.metadata!.labels!, {
  [HOST]: 'a1',
  [LVM]: 'a1',
  'eks.amazonaws.com/nodegroup': 'db',
})

const on = (key: string, value: string): Spec => ({
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }],
    },
  },
})
const csi = (driver: string): Spec => ({ csi: { driver, volumeHandle: 'h' } })
const volume = (spec: Spec, phase = 'Bound'): V1PersistentVolume => ({
  metadata: { name: 'orders-local' },
  spec: { ...(phase !== 'Available' && { claimRef }), ...spec },
  status: { phase },
})
const user = (shape: Parameters<typeof podIn>[2] = {}): V1Pod =>
  podIn('a', 'orders-0', { of: ['StatefulSet', 'orders'], claim: claimRef.name, ...shape })

/** By default, a one-node Cassandra has a folder of its node, as local-path-provisioner makes it. */
const LOCAL = { hostPath, ...on(HOST, 'a1') }
function ruledOut(given: Given): Record<string, string> {
  const facts = {
    ...outageFacts({ nodes: [first, node('b1'), node('c1')] }),
    pods: [user({ image: 'cassandra:5.0' })],
    volumes: [volume(LOCAL)],
    ...given,
    consent: { namespaces: 'shop', evictions: '*', ...given.consent },
  }
  return harmfulFaults(facts, FAULT_NAMES)
}
const isSkipped = (given: Given): boolean => 'terminate-instance' in ruledOut(given)

test("a neighbour's local volume rules out only the terminations, and the reason says how to allow it", () => {
  const { 'terminate-instance': why = '', ...others } = ruledOut({})
  expect(others).toEqual({ 'interrupt-instance': why })
  expect(firstSentence(why)).toMatch(/the volume orders-local .*"eraseDisksOf"/)
  const [, acceptedLosses = ''] = /(\S+) under "acceptedLosses"/.exec(why) ?? []
  expect(ruledOut({ consent: { acceptedLosses } })).toEqual({})
  expect(idleLossNotes({ acceptedLosses })).toEqual([])
})

const byName = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a1'] }] }]

test.each<[string, Spec]>([
  ['a local disk', { local: { path: '/dev/nvme1n1' }, ...on(HOST, 'a1') }],
  ['a hostPath without affinity', { hostPath }],
  ['a hostPath of a whole zone', { hostPath, ...on(ZONE, 'a') }],
  ['TopoLVM', { ...csi('topolvm.io'), ...on(LVM, 'a1') }],
  ['OpenEBS LVM with a zone as its topology', { ...csi('local.csi.openebs.io'), ...on(ZONE, 'a') }],
  ['an unknown driver on one node', { ...csi('x.example.com'), ...on(HOST, 'a1') }],
  [
    "an unknown driver with a node's name",
    { ...csi('x.example.com'), nodeAffinity: { required: { nodeSelectorTerms: byName } } },
  ],
  ['Longhorn', csi('driver.longhorn.io')],
])('%s is lost with its node, also without a pod', (_name, spec) => {
  expect(isSkipped({ volumes: [volume(spec)] })).toBe(true)
  for (const phase of ['Bound', 'Released', 'Available'])
    expect(isSkipped({ volumes: [volume(spec, phase)], pods: [] })).toBe(true)
})

test.each<[string, Spec]>([
  ['EBS', { ...csi('ebs.csi.aws.com'), ...on(ZONE, 'a') }],
  ['EBS without affinity', csi('ebs.csi.aws.com')],
  ['in-tree EBS', { awsElasticBlockStore: { volumeID: 'vol-1' } }],
  ['EFS', csi('efs.csi.aws.com')],
  ['NFS', { nfs: { server: 'files', path: '/' } }],
  ['an unknown driver for a whole zone', { ...csi('x.example.com'), ...on(ZONE, 'a') }],
])('%s outlives its node', (_name, spec) => {
  expect(ruledOut({ volumes: [volume(spec)] })).toEqual({})
})

const accepted = { acceptedLosses: 'shop/data-orders-0:local-volume' }
const existing = [{ pods: { namespace: 'shop', selector: 'app=orders' } }]
const elsewhere = [volume({ hostPath, ...on(HOST, 'z9') })]
const instances = [{ id: 'i-0a1', ownerId: '', tags: { 'aws:autoscaling:groupName': 'asg' } }]
const ofRun = volume({ ...LOCAL, claimRef: { namespace: 'zonefall-r1', name: 'data' } })

test.each<[string, Given]>([
  ['a plain Deployment', { pods: [user({ of: ['ReplicaSet', 'web'], image: 'nginx' })] }],
  ['a claim without a volume in the list', { volumes: [] }],
  ['volumes that may not be listed', { volumes: undefined, pods: [] }],
  ['a mounted volume whose affinity no longer fits', { volumes: elsewhere }],
  ['a kept database under test', { pods: [user({ labels })], existing }],
  [
    "a released volume whose claim's name the run uses again",
    { pods: [user({ labels })], volumes: [volume(LOCAL, 'Released')] },
  ],
  ['consent for another claim', { consent: { acceptedLosses: 'shop/data:local-volume' } }],
  ['consent to another loss', { consent: { acceptedLosses: 'shop/data-orders-0:no-volume' } }],
  ['consent for another group', { consent: { eraseDisksOf: 'web' } }],
  ['an invalid consent', { consent: { ...accepted, eraseDisksOf: 'not *' }, pods: [] }],
])('the termination is skipped with %s', (_name, given) => {
  expect(isSkipped(given)).toBe(true)
})

test.each<[string, Given]>([
  ['a volume of another node', { volumes: elsewhere, pods: [] }],
  ["a volume of the run's pod", { pods: [user({ labels })] }],
  ["a volume in the run's own namespace", { volumes: [ofRun], pods: [], runId: 'r1' }],
  [
    'an ended Job whose claim is gone',
    { volumes: [], pods: [Object.assign(user(), { status: { phase: 'Succeeded' } })] },
  ],
  ['consent for a deleted claim', { volumes: [volume(LOCAL, 'Released')], consent: accepted }],
  ['consent for the node group', { consent: { eraseDisksOf: 'db' } }],
  ['consent for the Auto Scaling group', { consent: { eraseDisksOf: 'asg' }, instances }],
  ['consent for all groups', { consent: { eraseDisksOf: '*' } }],
])('the termination goes ahead with %s', (_name, given) => {
  expect(ruledOut(given)).toEqual({})
})

test('the roles of all releases may list the volumes', () => {
  const files = globSync('test/releases/released/*/eks/zonefall-rbac.yaml')
  expect(files).not.toEqual([])
  for (const file of files) {
    const objects = parseAllDocuments(readFileSync(file, 'utf8')).map((one) => one.toJS())
    expect(objects.find(({ kind }) => kind === 'ClusterRole').rules).toContainEqual({
      apiGroups: [''],
      resources: expect.arrayContaining(['persistentvolumes']),
      verbs: expect.arrayContaining(['list']),
    })
  }
})
