import { setTimeout as delay } from 'node:timers/promises'
import type { V1Pod } from '@kubernetes/client-node'
import type { Cause } from '../../../base/model/risk.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { type MountedClaim, mountedClaims, readSpace } from '../../../cluster/probes/free-space.ts'
import type { AnyFault, FaultPlan } from '../../../faults/fault.ts'
import { returnHarm, volumeHarm, type VolumeSample } from '../../../verdict/harm.ts'

export interface WatchedVolume extends MountedClaim {
  readonly samples: VolumeSample[]
  /** Whether the fault hits its server, which must then catch up with the others. */
  readonly isHit: boolean
  /** Whether it can be measured only before the fault. */
  readonly isLost: boolean
}

/** The volumes of these servers, none of them measured yet. */
export function volumesOf(
  servers: readonly V1Pod[],
  { closesNodesBy }: Pick<AnyFault, 'closesNodesBy'>,
  { touches }: FaultPlan,
): WatchedVolume[] {
  return servers.flatMap((pod) => {
    const isOnNode = touches.includes(`node/${pod.spec?.nodeName}`)
    const isHit = isOnNode || touches.includes(`pod/${pod.metadata?.name}`)
    // A server on a node that is only cordoned or slow still writes, and can still be asked.
    const isLost = isOnNode && closesNodesBy === 'taint'
    return mountedClaims(pod).map((claim) => Object.assign(claim, { samples: [], isHit, isLost }))
  })
}

/**
 * Measures a volume once more, and says whether it or one that must catch up with it is in danger.
 *
 * @param all the volumes of its database
 */
export async function measure(
  cluster: Cluster,
  volume: WatchedVolume,
  all: readonly WatchedVolume[] = [],
): Promise<Cause | undefined> {
  const space = await readSpace(cluster, volume)
  if (space) volume.samples.push({ atMs: performance.now(), ...space })
  const followers = volume.isHit ? [] : all.filter((one) => one.isHit && follows(one, volume, all))
  return volumeHarm(volume) ?? followers.map((one) => returnHarm(one, volume)).find(Boolean)
}

/** A server with several volumes keeps the same things under the same paths as the others do. */
function follows(
  hit: WatchedVolume,
  survivor: WatchedVolume,
  all: readonly WatchedVolume[],
): boolean {
  const pathOf = ({ mounts }: WatchedVolume): string | undefined => mounts[0]?.path
  const twin = all.find((one) => one.pod === hit.pod && pathOf(one) === pathOf(survivor))
  return twin === undefined || twin === hit
}

const NEIGHBOUR_PAUSE = { minMs: 5000, maxMs: 30_000 } as const
/** 500 MiB/s, which is four times what a gp3 volume takes by default. */
const FASTEST_BYTES_PER_MS = (500 * 2 ** 20) / 1000
/** A fault ends at ten times this loss in the longest pause. */
const NOTABLE_SHARE = 0.01

/** The pause between two measurements of a neighbour. It is long only if all its volumes have room, and keep it. */
export function neighbourPauseMs(volumes: readonly Pick<WatchedVolume, 'samples'>[]): number {
  const pauses = volumes.map(({ samples }) => {
    const { freeBytes = 0 } = samples.at(-1) ?? {}
    const lostBytes = (samples[0]?.freeBytes ?? 0) - freeBytes
    return lostBytes > freeBytes * NOTABLE_SHARE ? 0 : freeBytes / FASTEST_BYTES_PER_MS
  })
  return Math.max(NEIGHBOUR_PAUSE.minMs, Math.min(NEIGHBOUR_PAUSE.maxMs, ...pauses))
}

const TURN_MS = 100

/** Lets ten callers go on each second. It doesn't wait for their calls, so one that hangs holds nobody up. */
export function inTurns(): () => Promise<void> {
  let nextAtMs = 0
  return async () => {
    const waitMs = Math.max(0, nextAtMs - performance.now())
    nextAtMs = performance.now() + waitMs + TURN_MS
    await delay(waitMs)
  }
}
