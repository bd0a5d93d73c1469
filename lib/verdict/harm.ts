/** When a fault must end at once, because it is about to damage a running database. */
import type { Cause, Risk } from '../base/model/risk.ts'
import type { FillingVolume, Restart } from '../base/model/zone-trial.ts'
import { formatDuration } from '../base/std/text.ts'
import { causeOf } from '../discovery/rules/findings.ts'
import { RESTARTS_WITHOUT_ZONE } from '../discovery/rules/probe-rules.ts'
import { VOLUME_FILLS_UP } from '../discovery/rules/trial-rules.ts'

export interface VolumeSample {
  readonly atMs: number
  readonly freeBytes: number
  readonly sizeBytes: number
}

/** The free space of a server's volume, from just before a fault on. No samples if it can't be read. */
export interface VolumeSeries {
  readonly pod: string
  readonly claim: string
  readonly samples: readonly VolumeSample[]
}

const MIB = 2 ** 20
/** With less free space, even a modest load fills a volume before a healed zone is back. */
const RESERVE = { bytes: 256 * MIB, shareOfSmallVolume: 0.25 } as const
/** A volume goes on growing after the heal, until the lost server has started and caught up. */
const RECOVERY_MS = 5 * 60_000
/** A burst, such as a compaction, counts as if it were spread over this time. */
const WINDOW_MS = 120_000
/** One restart can be a server's way to take a new role. */
const CRASH_LOOP = 2
/** The test's own writes fill any volume in the end. */
const WORTH_TELLING_MS = 7 * 24 * 3_600_000

/** Says so if the volume is nearly full, or would be full before a healed zone is back. */
export function volumeHarm({ pod, claim, samples }: VolumeSeries): Cause | undefined {
  const danger = dangerOf(samples)
  return (
    danger &&
    volumeCause(`The volume ${claim} of ${pod} had only ${danger.free} free. ${danger.why}.`)
  )
}

/**
 * Says so if a server that a fault has hit could not take what another one has kept for it.
 *
 * @param hit only its sample from before the fault counts
 */
export function returnHarm(hit: VolumeSeries, survivor: VolumeSeries): Cause | undefined {
  const [before] = hit.samples
  if (!before) return undefined
  const firstBytes = survivor.samples[0]?.freeBytes ?? 0
  const danger = dangerOf(
    survivor.samples.map(({ atMs, freeBytes }) => ({
      atMs,
      freeBytes: Math.max(0, before.freeBytes - (firstBytes - freeBytes)),
      sizeBytes: before.sizeBytes,
    })),
  )
  return (
    danger &&
    volumeCause(
      `After catching up with ${survivor.pod}, the volume ${hit.claim} of ${hit.pod} would have had only ${danger.free} free. ${danger.why}.`,
    )
  )
}

function dangerOf(
  samples: readonly VolumeSample[],
): { readonly free: string; readonly why: string } | undefined {
  const last = samples.at(-1)
  if (!last) return undefined
  const { atMs, freeBytes, sizeBytes } = last
  const free = mebibytes(freeBytes)
  const reserve = Math.min(RESERVE.bytes, sizeBytes * RESERVE.shareOfSmallVolume)
  if (freeBytes < reserve) return { free, why: `A fault needs a reserve of ${mebibytes(reserve)}` }
  const growth = repeatedGrowth(samples.filter((one) => one.atMs >= atMs - WINDOW_MS))
  const fullInMs = (freeBytes / growth) * WINDOW_MS
  return fullInMs < RECOVERY_MS
    ? { free, why: `It would have been full within ${formatDuration(fullInMs)}` }
    : undefined
}

function volumeCause(reason: string): Cause {
  return causeOf(VOLUME_FILLS_UP, {
    reason,
    fix: 'Enlarge the volumes, or limit what the servers keep for a lost one.',
  })
}

/** A database allocates a whole log file now and then, so the largest step is left out. */
function repeatedGrowth(samples: readonly VolumeSample[]): number {
  const steps = samples.map(
    ({ freeBytes }, at) => (samples[at - 1]?.freeBytes ?? freeBytes) - freeBytes,
  )
  return Math.max(0, steps.reduce((sum, step) => sum + step, 0) - Math.max(0, ...steps))
}

/** @param restarts those of the servers that the fault has not hit, since it began */
export function crashHarm(restarts: readonly Restart[]): Cause | undefined {
  const crashing = restarts.find(({ count }) => count >= CRASH_LOOP)
  if (!crashing) return undefined
  const { pod, container, count } = crashing
  return causeOf(RESTARTS_WITHOUT_ZONE, {
    reason: `The server in ${pod} restarted ${count} times, although the fault did not hit it.`,
    fix: `Check its liveness probe and its log: kubectl logs --previous ${pod} --container ${container}`,
  })
}

export function healedEarlyText({ reason }: Cause): string {
  return `The run ended the fault early, to protect a running database. ${reason}`
}

/** The harm, and the known risks that explain it. */
export function harmCauses(harm: Cause, risks: readonly Risk[]): Cause[] {
  const known = risks.filter(({ fillsVolumes }) => fillsVolumes && harm.id === VOLUME_FILLS_UP.id)
  return [harm, ...known.map((risk) => causeOf(risk, risk))]
}

/** Of the volumes that kept growing in the second half of a fault, the one that would be full first. */
export function fillingVolume(volumes: readonly VolumeSeries[]): FillingVolume | undefined {
  return volumes
    .map(({ pod, claim, samples }) => ({ pod, claim, fullAfterMs: timeUntilFullMs(samples) }))
    .toSorted((a, b) => a.fullAfterMs - b.fullAfterMs)
    .find(({ fullAfterMs }) => fullAfterMs < WORTH_TELLING_MS)
}

/** The first half has the failover, in which nothing may be written. */
function timeUntilFullMs(samples: readonly VolumeSample[]): number {
  const late = samples.slice(Math.floor(samples.length / 2))
  const timeOf = (some: readonly VolumeSample[]): number =>
    (some.at(-1)?.atMs ?? 0) - (some[0]?.atMs ?? 0)
  const freeBytes = late.at(-1)?.freeBytes ?? 0
  const growth = (late[0]?.freeBytes ?? 0) - freeBytes
  const isSteady = repeatedGrowth(late) > Math.abs(growth) / 3
  return isSteady ? Math.round(timeOf(samples) + (freeBytes / growth) * timeOf(late)) : Infinity
}

/** A sentence for the answer if a volume could have filled up unseen. */
export function unwatchedVolumes(volumes: readonly VolumeSeries[]): string[] {
  return volumes.some(({ samples }) => samples.length === 0)
    ? [
        'The run could not watch the free space of every volume, because df did not work in its pod.',
      ]
    : []
}

function mebibytes(bytes: number): string {
  return `${Math.round(bytes / MIB).toLocaleString('en-US')} MiB`
}
