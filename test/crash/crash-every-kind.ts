import { needAws } from '../../lib/cluster/aws/aws.ts'
import { awaitSnapshot, beginSnapshot, volumeFrom } from '../../lib/cluster/aws/copies.ts'
import { launchLike } from '../../lib/cluster/aws/launch.ts'
import { cause } from '../../lib/faults/active-fault.ts'
import type { FaultContext } from '../../lib/faults/fault.ts'
import { FAULTS } from '../../lib/faults/index.ts'
import type { Zone } from '../../lib/base/model/target.ts'
import { randomLetters } from '../../lib/base/std/ids.ts'
import { holdNode } from '../../lib/runner/undo/hold-nodes.ts'
import { type CausedFaults, causeTrial, type CrashSite } from './crash-site.ts'
import { UNDO_EXAMPLES } from './undo-examples.ts'
import { CONTAINERS } from '../benches/probe-set.ts'
import { podIn } from '../benches/probe-zones.ts'

/** The kinds of undo that the crash test leaves due, in alphabetical order. */
export const TRIED_UNDOS = Object.entries(UNDO_EXAMPLES)
  .flatMap(([kind, example]) => (example === 'none' || example === 'alone' ? [] : kind))
  .toSorted()

/**
 * Leaves one change due for each kind of undo, so that one crash leaves all of them. The instance
 * in the zone without a pod is terminated. Another loses its power. The third zone keeps its
 * instance. Its changes come first and so are undone last, when the other nodes are back, because
 * its volume can't move while no CSI controller runs.
 */
export async function everyKind(site: CrashSite): Promise<void> {
  const { context, zones, observed } = site
  const pods = await Promise.all(zones.map((zone) => podIn(context, zone).catch(() => undefined)))
  const ended = zones.find((_, index) => pods[index] === undefined) ?? zones[2]
  const [dark = zones[0], kept = zones[1]] = zones.filter((zone) => zone !== ended)
  await leaveObject(context)
  await leavePatch(context)
  await holdNode(
    { id: 'crash', cluster: context.cluster, journal: context.log },
    await context.cluster.core.readNode({ name: kept.nodes[0]?.name ?? '' }),
    'karpenter.sh/do-not-disrupt',
  )
  await leaveCopy(context, kept)
  // It may become a node. In this zone there is no volume that a pod could take there, and no subnet
  // that is partitioned.
  await leaveInstance(context, ended)
  const examples = Object.values(UNDO_EXAMPLES).flatMap((example) =>
    typeof example === 'string' ? [] : example,
  )
  const caused: CausedFaults = new Map()
  for (const [place, zone] of Object.entries({ kept, ended, dark })) {
    const [other = zone, another = zone] = zones.filter((one) => one !== zone)
    const there = { ...site, zones: [zone, other, another] } as const
    for (const example of examples.filter((one) => one.zone === place)) {
      await causeTrial(example.fault, there, CONTAINERS.child, caused)
    }
  }
  observed()
}

/** Leaves an object behind, as a crash does with a canary pod. */
async function leaveObject({ cluster, log, namespace }: FaultContext): Promise<void> {
  const name = `left-${randomLetters(6)}`
  const undo = {
    kind: 'delete-object',
    apiVersion: 'v1',
    objectKind: 'ConfigMap',
    namespace,
    name,
    awaitGone: true,
  } as const
  await log.change({ action: `create ConfigMap ${name}`, undo }, () =>
    cluster.core.createNamespacedConfigMap({ namespace, body: { metadata: { name } } }),
  )
}

/** Leaves a patch. The other faults may need DNS, so one of its two pods stays. */
async function leavePatch(context: FaultContext): Promise<void> {
  const change = {
    kind: 'Deployment',
    namespace: 'kube-system',
    name: 'coredns',
    patch: { spec: { replicas: 1 } },
  } as const
  const fault = { name: 'less-dns', does: 'scales CoreDNS down', changes: [change] }
  await cause(FAULTS['patch-object'], context, fault)
}

/**
 * Leaves copies, as a migration does: a snapshot of a volume that is in use, and a volume made from
 * it.
 */
async function leaveCopy(context: FaultContext, zone: Zone): Promise<void> {
  const ec2 = await needAws(context, 'every-kind').ec2()
  const instanceId = zone.nodes[0]?.instanceId ?? ''
  const disks = (await ec2.listVolumes()).flatMap(({ Attachments = [] }) => Attachments)
  const disk = disks.find((one) => one.InstanceId === instanceId && !one.DeleteOnTermination)
  const volumeId = disk?.VolumeId ?? ''
  const token = `migration-${randomLetters(8)}`
  await context.log.change(
    { action: `copy ${volumeId}`, undo: { kind: 'delete-copies', token } },
    async () => {
      await beginSnapshot(ec2, { instanceId, volumeId }, token)
      const snapshot = await awaitSnapshot(ec2, volumeId, token)
      await volumeFrom(ec2, snapshot, token, { zone: zone.name, type: 'gp3', tags: {} })
    },
  )
}

/** Leaves an instance, as a capacity outage does if its test launch succeeds. */
async function leaveInstance(context: FaultContext, zone: Zone): Promise<void> {
  const ec2 = await needAws(context, 'every-kind').ec2()
  const { model } = await FAULTS['capacity-outage'].plan(context, zone)
  const token = `zonefall-${randomLetters(16)}`
  await context.log.change(
    {
      action: `launch an instance in zone ${zone.name}`,
      undo: { kind: 'terminate-launched', token },
    },
    () => launchLike(ec2, model, token, context.labels),
  )
}
