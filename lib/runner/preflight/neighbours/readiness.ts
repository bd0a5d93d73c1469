/** Whether each neighbour is as Ready as it was before the run's faults. */
import type { V1ContainerStatus } from '@kubernetes/client-node'
import { z } from 'zod'
import { firstFew } from '../../../base/std/list-of.ts'
import { claimsOf } from '../../../cluster/kube/pod-state.ts'
import { hasVolumes, isOn, type Neighbour, neighbourKey, type NeighbourPod } from './neighbour.ts'
import type { Neighbourhood } from './read-neighbours.ts'

export const readinessSchema = z.object({
  kind: z.string(),
  name: z.string(),
  wanted: z.int(),
  ready: z.int(),
  /** The claims of each of its pods that has some, as `NAMESPACE/NAME`. */
  claims: z.array(z.array(z.string())),
})
/** How Ready a neighbour was before a fault. */
export type Readiness = z.infer<typeof readinessSchema>

/** A neighbour that has fewer Ready pods than before. */
export interface Lag {
  readonly name: string
  /** One sentence. */
  readonly text: string
  /** Whether it is a Deployment without volumes that still has a Ready pod. */
  readonly isMinor: boolean
}

/** A container that ends sooner than this, time after time, is Ready only between two crashes. */
const SHORT_RUN_MS = 60_000
/** A kubelet pauses before each restart until a container has run for this long. */
const BACK_OFF_ENDS_MS = 600_000

/**
 * What the neighbours on these nodes must return to. A fault doesn't lower what an earlier one asked for.
 *
 * @param before the result for the run's last fault
 */
export function readinessOf(
  { neighbours, idleClaims }: Neighbourhood,
  nodes: readonly string[],
  before: readonly Readiness[],
  nowEpochMs: number,
): Readiness[] {
  const known = new Map(before.map((one) => [neighbourKey(one), one]))
  const now = neighbours
    .filter((neighbour) => isOn(neighbour, nodes))
    .map((neighbour): Readiness => {
      const { kind, name, pods } = neighbour
      const earlier = known.get(neighbourKey(neighbour))
      const wanted = wantedOf(neighbour, earlier, idleClaims)
      // Where there is data, a wait in vain is better than a pod that nobody waits for.
      const shortRunMs = hasVolumes(neighbour) ? SHORT_RUN_MS : BACK_OFF_ENDS_MS
      const steady = pods.filter((pod) => isSteady(pod, nowEpochMs, shortRunMs)).length
      const ready = Math.max(Math.min(steady, wanted), earlier ? neededOf(earlier, wanted) : 0)
      const claims = pods
        .map(({ pod }) => claimsOf(pod).map((claim) => `${pod.metadata?.namespace}/${claim}`))
        .filter((ofPod) => ofPod.length > 0)
      return { kind, name, wanted, ready, claims }
    })
  return [...new Map([...known, ...now.map((one) => [neighbourKey(one), one] as const)]).values()]
}

/** The neighbours that are less Ready than before, although their owners have not asked for that. */
export function lagsOf(
  { neighbours, idleClaims }: Neighbourhood,
  before: readonly Readiness[],
  nowEpochMs: number,
): Lag[] {
  const now = new Map(neighbours.map((one) => [neighbourKey(one), one]))
  return before.flatMap((earlier): Lag[] => {
    const { kind, name } = earlier
    const neighbour = now.get(neighbourKey(earlier)) ?? {
      kind,
      name,
      pods: [],
      replicas: undefined,
    }
    const needed = neededOf(earlier, wantedOf(neighbour, earlier, idleClaims))
    const unready = neighbour.pods.filter((pod) => !isSteady(pod, nowEpochMs))
    const ready = neighbour.pods.length - unready.length
    if (ready >= needed) return []
    const names = unready.map((pod) => pod.name)
    const which = names.length === 0 ? '' : ` (not ${firstFew(names, 3)})`
    const count = `${ready} Ready ${ready === 1 ? 'pod' : 'pods'}`
    const text = `The ${kind} ${name} has ${count} instead of ${needed}${which}.`
    const isMinor = kind === 'Deployment' && !hasVolumes(neighbour) && ready > 0
    return [{ name, text, isMinor }]
  })
}

/** The pods without a controller that are gone. Nothing will bring them back, so no wait helps. */
export function lostBarePods(
  { neighbours }: Neighbourhood,
  before: readonly Readiness[],
): Readiness[] {
  const now = new Set(neighbours.map((one) => neighbourKey(one)))
  return before.filter((one) => one.kind === 'Pod' && !now.has(neighbourKey(one)))
}

function neededOf({ ready, wanted: wantedBefore }: Readiness, wanted: number): number {
  return Math.max(0, ready - Math.max(0, wantedBefore - wanted))
}

/**
 * Kubernetes' own controllers replace a pod at once, so its absence means that they were scaled down.
 * An operator may fail to. Its pod is still wanted while the pod's volume is kept.
 */
function wantedOf(
  { kind, replicas, pods }: Neighbour,
  earlier: Readiness | undefined,
  idleClaims: ReadonlySet<string>,
): number {
  if (replicas !== undefined) return replicas
  if (kind === 'StatefulSet' || kind === 'Pod') return pods.length
  const isMissing = (claims: readonly string[]): boolean =>
    kind !== 'Deployment' && claims.some((claim) => idleClaims.has(claim))
  // A pod that keeps a claim is replaced only after it is gone. Any other has its successor already.
  const staying = pods.filter(
    ({ pod }) => !pod.metadata?.deletionTimestamp || kind === 'DaemonSet' || claimsOf(pod)[0],
  )
  return staying.length + (earlier?.claims.filter((claims) => isMissing(claims)).length ?? 0)
}

/** Whether a pod is Ready, and not just between two crashes. */
export function isSteady(
  { pod, isReady }: NeighbourPod,
  nowEpochMs: number,
  shortRunMs = SHORT_RUN_MS,
): boolean {
  const statuses = pod.status?.containerStatuses ?? []
  return isReady && !statuses.some((status) => keepsCrashing(status, nowEpochMs, shortRunMs))
}

/** Whether a container's last run ended early by itself, and the present one has not outlasted it yet. */
function keepsCrashing(
  { state, lastState }: V1ContainerStatus,
  nowEpochMs: number,
  shortRunMs: number,
): boolean {
  const { startedAt, finishedAt, reason } = lastState?.terminated ?? {}
  // A runtime gives this reason for the containers that ended with their node.
  if (!startedAt || !finishedAt || reason === 'Unknown') return false
  const lastRunMs = finishedAt.getTime() - startedAt.getTime()
  const runMs = nowEpochMs - (state?.running?.startedAt?.getTime() ?? nowEpochMs)
  return lastRunMs < shortRunMs && runMs < 2 * lastRunMs + SHORT_RUN_MS / 2
}
