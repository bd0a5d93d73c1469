import { setTimeout as delay } from 'node:timers/promises'
import {
  SetDesiredCapacityCommand,
  TerminateInstanceInAutoScalingGroupCommand,
} from '@aws-sdk/client-auto-scaling'
import type { V1Node, V1Pod } from '@kubernetes/client-node'
import { type Administrator, instanceOf, isReady, RUNS_NAMESPACE } from './administrator.ts'
import type { NodeChange } from './schedule.ts'

/** Cluster Autoscaler closes a node with this taint before it removes the node. */
const CLOSING = 'ToBeDeletedByClusterAutoscaler'
const CLOSED = `${CLOSING}:NoSchedule`

/** A real drain waits for the grace periods of pods. The node is nearly empty for that long. */
const DRAIN_MS = 40_000

export interface NodeOutcome {
  readonly text: string
  /** The id of the instance that was terminated. */
  readonly terminated?: string
}

/**
 * Adds, replaces or removes the spare node of a zone's group. It takes away only a node that
 * nothing depends on, so the database has no reason to fail.
 *
 * @returns undefined if no node can be spared at the moment
 */
export async function changeSpareNode(
  admin: Administrator,
  { kind, zone }: NodeChange,
): Promise<NodeOutcome | undefined> {
  const group = (await admin.groups()).find((one) => one.AvailabilityZones?.includes(zone))
  if (!group) throw new Error(`No group has the zone ${zone}.`)
  const { AutoScalingGroupName, DesiredCapacity, Instances = [] } = group
  const usual = group.AvailabilityZones?.length ?? 1
  if (kind === 'add-node') {
    await admin.autoScaling.send(
      new SetDesiredCapacityCommand({ AutoScalingGroupName, DesiredCapacity: usual + 1 }),
    )
    return { text: `the desired capacity was ${DesiredCapacity}, and is ${usual + 1}` }
  }
  if (DesiredCapacity === usual) return { text: 'the group has no spare node' }

  const serving = Instances.filter(({ LifecycleState }) => LifecycleState === 'InService')
  const states = await admin.instances()
  const nodes = (await admin.nodes())
    .filter((node) => serving.some(({ InstanceId }) => InstanceId === instanceOf(node)))
    .filter((node) => isReady(node) && states.get(instanceOf(node)) === 'running')
  if (nodes.length <= usual) return undefined
  const pods = await admin.pods()
  const hasTwin = (node: V1Node): boolean =>
    nodes.some((other) => other !== node && zoneOf(other) === zoneOf(node))
  // An earlier try may have left its node cordoned, and must finish with that one.
  const begun = nodes.filter(({ spec }) => spec?.taints?.some(({ key }) => key === CLOSING))
  const spare = (begun.length > 0 ? begun : nodes).find(
    (node) => hasTwin(node) && isSpare(node, pods),
  )
  if (!spare) return undefined

  const name = spare.metadata?.name ?? ''
  await admin.kubectl(`taint node ${name} ${CLOSED} --overwrite`)
  // The scheduler may have put a pod there in the meantime.
  if (!isSpare(spare, await admin.pods())) {
    if (begun.length === 0) await admin.kubectl(`taint node ${name} ${CLOSED}-`)
    return undefined
  }
  try {
    await admin.kubectl(`drain ${name} --ignore-daemonsets --delete-emptydir-data --timeout=2m`)
  } catch (error) {
    // A client tolerates the taint and the cordon. The drain waits for it, as a real one would.
    if (isSpare(spare, await admin.pods())) throw error
    return undefined
  }
  await delay(DRAIN_MS)
  const terminated = instanceOf(spare)
  await admin.autoScaling.send(
    new TerminateInstanceInAutoScalingGroupCommand({
      InstanceId: terminated,
      ShouldDecrementDesiredCapacity: kind === 'remove-node',
    }),
  )
  return { text: `${name} (${terminated}) is terminated`, terminated }
}

/** Whether the node has no pod of the run, no volume, no webhook, and not all of the cluster's DNS. */
function isSpare(node: V1Node, pods: readonly V1Pod[]): boolean {
  const isHere = ({ spec }: V1Pod): boolean => spec?.nodeName === node.metadata?.name
  const isNeeded = ({ metadata, spec }: V1Pod): boolean =>
    metadata?.namespace === RUNS_NAMESPACE ||
    metadata?.labels?.['app'] === 'mesh' ||
    (spec?.volumes ?? []).some(({ persistentVolumeClaim }) => persistentVolumeClaim)
  const dns = pods.filter((pod) => pod.metadata?.labels?.['k8s-app'] === 'kube-dns' && isReady(pod))
  return !pods.some((pod) => isHere(pod) && isNeeded(pod)) && dns.some((pod) => !isHere(pod))
}

function zoneOf({ metadata }: V1Node): string | undefined {
  return metadata?.labels?.['topology.kubernetes.io/zone']
}
