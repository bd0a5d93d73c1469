import type { Downtime } from '../model/fault-numbers.ts'
import type { Interruption, Outage, ZoneTrial, FillingVolume } from '../model/zone-trial.ts'
import { formatDuration } from '../std/text.ts'

type Measured = Pick<ZoneTrial, 'writes' | 'reads'>

export const SERVICE_KINDS = [
  ['Writes', 'writes'],
  ['Reads', 'reads'],
] as const

export const DOWNTIME_COLUMNS = ['write downtime', 'read downtime'] as const

/** How every report writes a downtime: `none`, `36 s`, `at least 4.0 s` or `not measured`. */
export function downtimeText(downtime: Downtime | undefined): string {
  if (!downtime) return 'not measured'
  const { badMs, recovered } = downtime
  if (badMs === 0) return recovered ? 'none' : 'not steady'
  return `${recovered ? '' : 'at least '}${cellSeconds(badMs)}`
}

/** If a larger share of the operations failed or was slow, the service has stopped. */
const NEARLY_ALL = 0.9
/** From these error rates on, a trial's notes name it, and the answer's first lines do. */
export const ERROR_RATE = { noted: 0.002, high: 0.01 } as const

/** What reads or writes did, for a sentence: `stopped for 40 s`. */
export function outageText({ badMs, recovered, failed, slow }: Outage): string {
  if (badMs === 0) return 'never stopped'
  const time = `${recovered ? '' : 'at least '}${formatDuration(badMs)}`
  if (failed + slow <= NEARLY_ALL) {
    const how = slow === 0 ? 'failed' : 'failed or took over a second'
    return `were unreliable for ${time}, in which ${percent(failed + slow)} ${how}`
  }
  return slow > NEARLY_ALL ? `took over a second each for ${time}` : `stopped for ${time}`
}

/** The cell of the answer's table: `75 s (30 %), 12 s after the heal`. */
export function outageCell(interruption: Interruption | undefined): string {
  if (!interruption) return 'not measured'
  const dark = outageOf(interruption)
  const { afterHeal } = interruption
  const parts = [
    ...(dark.recovered && dark.badMs === 0 ? [] : [cellPart(dark, 'until the heal')]),
    ...(afterHeal?.badMs
      ? [`${cellPart(afterHeal, `at least ${cellSeconds(afterHeal.badMs)}`)} after the heal`]
      : []),
  ]
  return parts.join(', ') || 'none'
}

/** The longest stops of all trials, and a high error rate, as sentences. */
export function longestOutagesText(
  rows: readonly Measured[],
  kinds: readonly (typeof SERVICE_KINDS)[number][] = SERVICE_KINDS,
): string {
  return kinds
    .flatMap(([what, kind]) => {
      const measured = rows.flatMap((row) => row[kind] ?? [])
      const darkMs = Math.max(0, ...measured.map((one) => outageOf(one).badMs))
      const afterMs = Math.max(0, ...measured.map(({ afterHeal }) => afterHeal?.badMs ?? 0))
      const stops = [
        ...(darkMs > 0 ? [`for up to ${formatDuration(darkMs)}`] : []),
        ...(afterMs > 0 ? [`for up to ${formatDuration(afterMs)} after the heal`] : []),
      ]
      const rate = Math.max(0, ...measured.map(errorRateOf))
      return [
        stops.length === 0 ? `${what} never stopped.` : `${what} stopped ${stops.join(', and ')}.`,
        ...(rate < ERROR_RATE.high ? [] : [errorRateText(`up to ${percent(rate)}`, kind)]),
      ]
    })
    .join(' ')
}

/** What a trial's row in the table leaves out: errors between the outages, stale reads and vanished writes. */
export function serviceNotes(
  trial: Measured & Pick<ZoneTrial, 'zone' | 'cutOffStaleMs' | 'vanishedWrites'>,
): string[] {
  const { zone, cutOffStaleMs } = trial
  const rates = SERVICE_KINDS.flatMap(([, kind]) => {
    const rate = trial[kind] ? errorRateOf(trial[kind]) : 0
    return rate < ERROR_RATE.noted ? [] : [errorRateText(percent(rate), kind)]
  })
  const notes = [...rates, ...vanishedText([trial])]
  if (cutOffStaleMs === undefined) return notes
  const time = formatDuration(cutOffStaleMs)
  return [...notes, `The client in ${zone} read stale data for ${time} while it was cut off.`]
}

/** A sentence about the writes that clients read and that later vanished, if these trials had any. */
export function vanishedText(trials: readonly Pick<ZoneTrial, 'vanishedWrites'>[]): string[] {
  const count = trials.reduce((sum, { vanishedWrites = 0 }) => sum + vanishedWrites, 0)
  if (count === 0) return []
  const writes = `${count.toLocaleString('en-US')} unacknowledged ${count === 1 ? 'write' : 'writes'}`
  return [`Clients read ${writes} that later vanished.`]
}

/** Makes a sentence about clients one about those of the application. */
export function inApplication(sentence: string): string {
  return `In the application, ${sentence.replace(/^./, (letter) => letter.toLowerCase())}`
}

/** Without minutes, so that a column is easy to compare. */
export function cellSeconds(ms: number): string {
  return ms < 10_000 ? formatDuration(ms) : `${Math.round(ms / 1000)} s`
}

/** The run folders of earlier releases have no bad seconds, so their own measure stands in. */
export function outageOf({ outage, stoppedMs, resumed, answered }: Interruption): Outage {
  const shares = { failed: 1 - answered, slow: Number(answered === 1), errorRate: 0 }
  return outage ?? { badMs: stoppedMs, recovered: resumed, unsteadyMs: 0, ...shares }
}

function cellPart({ badMs, recovered, failed, slow }: Outage, unended: string): string {
  const time = recovered ? cellSeconds(badMs) : unended
  if (slow > NEARLY_ALL) return `${time} (slow)`
  return badMs === 0 || failed + slow > NEARLY_ALL ? time : `${time} (${percent(failed + slow)})`
}

function errorRateOf({ outage, afterHeal }: Interruption): number {
  return Math.max(outage?.errorRate ?? 0, afterHeal?.errorRate ?? 0)
}

function errorRateText(share: string, kind: string): string {
  return `Outside of the outages, ${share} of the ${kind} failed or took over a second.`
}

export function percent(share: number): string {
  return `${(share * 100).toFixed(share < 0.1 ? 1 : 0)} %`
}

function fillingText({ claim, pod, fullAfterMs }: FillingVolume): string {
  return `Under this load, the volume ${claim} of ${pod} would be full after about ${formatDuration(fullAfterMs)} without the zone.`
}

/** A real outage lasts for hours, so the answer says how long the volumes would. */
export function fillingVolumes(rows: readonly ZoneTrial[]): string[] {
  return rows
    .flatMap(({ filling }) => filling ?? [])
    .toSorted((a, b) => a.fullAfterMs - b.fullAfterMs)
    .slice(0, 1)
    .map(fillingText)
}
