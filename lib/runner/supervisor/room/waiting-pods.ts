import type { V1PersistentVolume, V1Pod } from '@kubernetes/client-node'
import { DATABASE_ROLE, ROLE_LABEL, RUN_LABEL } from '../../../base/model/run-label.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import type { ClusterSnapshot } from '../../../cluster/kube/snapshot.ts'
import { zoneOfNode, zonesOfVolume } from '../../../cluster/kube/volume-affinity.ts'
import { expectedReasons } from '../../../cluster/scheduling/expected-reasons.ts'
import { allowsZone, type Need } from './placeholder-pod.ts'

/**
 * The pods of a run's manifests that no node can take, each with the zone where it needs one. That
 * is the zone of its volume, or else the one with the fewest pods of its workload. A pod on a node that is
 * being deleted needs one in that node's zone.
 *
 * @param open the zones that may get a node
 */
export async function needsOfWaitingPods(
  seen: ClusterSnapshot,
  runId: string,
  open: readonly string[],
): Promise<Need[]> {
  const labelSelector = `${RUN_LABEL}=${runId},${ROLE_LABEL}=${DATABASE_ROLE}`
  const { items: own } = await seen.core.listPodForAllNamespaces({ labelSelector })
  const { items: nodes } = await seen.core.listNode()
  const zoneOf = new Map(nodes.map((node) => [node.metadata?.name, zoneOfNode(node)]))
  const needs = nodes
    .filter(({ metadata }) => metadata?.deletionTimestamp)
    .flatMap((node): Need[] =>
      own
        .filter(
          ({ spec, status }) =>
            spec?.nodeName === node.metadata?.name && status?.phase === 'Running',
        )
        .map((pod) => ({ pod, zone: zoneOfNode(node) ?? '' })),
    )
  for (const pod of own.filter((one) => isUnschedulable(one))) {
    const volumes = await volumesOf(seen, pod)
    const bound = volumes.flatMap((volume) => zonesOfVolume(volume))
    const siblingsIn = (zone: string): number =>
      own.filter((one) => ownerOf(one) === ownerOf(pod) && zoneOf.get(one.spec?.nodeName) === zone)
        .length
    const [zone] = open
      .filter(
        (one) =>
          (bound.length === 0 || bound.includes(one)) && allowsZone({ pod, zone: one }, nodes),
      )
      .toSorted((a, b) => siblingsIn(a) - siblingsIn(b))
    if (zone === undefined) continue
    // The scheduler's verdict may be older than the end of a cordon, or be about an unbound claim.
    const { items: pods } = await seen.core.listPodForAllNamespaces()
    const reasons = expectedReasons({ pod, volumes, nodes, pods })
    if (reasons.every(({ admissible }) => admissible.length > 0)) needs.push({ pod, zone })
  }
  return needs
}

function isUnschedulable({ metadata, spec, status }: V1Pod): boolean {
  if (spec?.nodeName !== undefined || metadata?.deletionTimestamp) return false
  return (status?.conditions ?? []).some(({ reason }) => reason === 'Unschedulable')
}

function ownerOf({ metadata }: V1Pod): string | undefined {
  return metadata?.ownerReferences?.[0]?.uid
}

async function volumesOf({ core }: ClusterSnapshot, pod: V1Pod): Promise<V1PersistentVolume[]> {
  const namespace = pod.metadata?.namespace ?? ''
  const claims = (pod.spec?.volumes ?? []).flatMap(
    (one) => one.persistentVolumeClaim?.claimName ?? [],
  )
  const volumes: V1PersistentVolume[] = []
  for (const claim of claims) {
    const found = await orAbsent(
      core.readNamespacedPersistentVolumeClaim({ namespace, name: claim }),
    )
    const name = found?.spec?.volumeName
    if (name) volumes.push(await core.readPersistentVolume({ name }))
  }
  return volumes
}
