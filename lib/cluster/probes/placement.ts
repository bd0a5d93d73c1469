import type { V1Node, V1Pod } from '@kubernetes/client-node'
import { readVolume, type VolumePlacement } from '../kube/claimed-volume.ts'
import { type Cluster, orAbsent } from '../kube/client/cluster.ts'
import { claimsOf, isPodReady } from '../kube/pod-state.ts'
import { zoneOfNode } from '../kube/volume-affinity.ts'

/** The places of a pod and its volumes; those that don't exist yet are absent. */
export interface Placement {
  readonly pod: string
  readonly uid: string
  readonly node?: string
  readonly zone?: string
  readonly ip?: string
  /** In a cluster with both IPv4 and IPv6: the pod's address of the other family. */
  readonly otherIp?: string
  readonly ready: boolean
  readonly volumes: readonly VolumePlacement[]
}

/** Reads the places of a pod and its volumes; undefined if there is no such pod. */
export async function readPlacement(
  cluster: Cluster,
  namespace: string,
  name: string,
): Promise<Placement | undefined> {
  const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
  if (!pod) return undefined
  const nodeName = pod.spec?.nodeName
  const node =
    nodeName === undefined ? undefined : await orAbsent(cluster.core.readNode({ name: nodeName }))
  const volumes: VolumePlacement[] = []
  for (const claim of claimsOf(pod)) volumes.push(await readVolume(cluster, namespace, claim))
  return placementOf(pod, node, volumes)
}

/**
 * The errors in a pod's place: it must run in a zone that every one of its volumes admits. Empty
 * when there are none.
 */
export function misplacements(placement: Placement): string[] {
  const { pod, zone, node, volumes } = placement
  if (node === undefined) return [`Pod ${pod} is on no node.`]
  return volumes.flatMap(({ claim, volume, zones }) => {
    if (volume === undefined) return [`Claim ${claim} of pod ${pod} is not bound.`]
    if (zones.length === 0) return [`Volume ${volume} of pod ${pod} names no zone.`]
    if (zone === undefined || !zones.includes(zone)) {
      return [`Pod ${pod} runs in zone ${zone ?? '?'}, its volume ${volume} is in ${zones.join()}.`]
    }
    return []
  })
}

function placementOf(
  pod: V1Pod,
  node: V1Node | undefined,
  volumes: readonly VolumePlacement[],
): Placement {
  const zone = node === undefined ? undefined : zoneOfNode(node)
  const otherIp = pod.status?.podIPs?.[1]?.ip
  return {
    pod: pod.metadata?.name ?? '',
    uid: pod.metadata?.uid ?? '',
    ...(pod.spec?.nodeName === undefined ? {} : { node: pod.spec.nodeName }),
    ...(zone === undefined ? {} : { zone }),
    ...(pod.status?.podIP === undefined ? {} : { ip: pod.status.podIP }),
    ...(otherIp === undefined ? {} : { otherIp }),
    ready: isPodReady(pod),
    volumes,
  }
}
