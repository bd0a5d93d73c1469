import type { CarriedLoad } from '../base/model/carried-load.ts'
import { formatDuration } from '../base/std/text.ts'
import { checkCostText } from '../base/wording/check-cost-text.ts'
import { percent } from '../base/wording/outage-text.ts'
import { serverSentences } from '../base/wording/server-limits.ts'

/** For results from before 0.9.0. */
const SHARED_CORES =
  "Only a cluster can tell whether fewer servers carry this rate, because the lab's zones share their cores, and the servers have no CPU limits that fit into those."

/** The served rate and the p99 during a fault. Each figure names its window. */
export function loadSentences(load: CarriedLoad | undefined): string[] {
  if (!load) return []
  const { zones, forZones, offeredPerSecond, servedPerSecond, failoverMs, sharesCores } = load
  const left = `${zones.length} ${zones.length === 1 ? 'zone' : 'zones'}`
  const when = `during the fault${failoverMs === undefined ? '' : ', outside the failover'}`
  const who = forZones.length > 0 ? `With the whole load, ${left}` : 'The database'
  const served = `${who} served ${rateText(servedPerSecond)} of ${rateText(offeredPerSecond)} operations a second ${when}.`
  return [
    [
      served,
      ...latencySentences(load),
      ...serverSentences(load.servers),
      ...busySentences(load),
    ].join(' '),
    ...(load.checks ? [checkCostText(load.checks)] : []),
    ...(sharesCores && !load.overload ? [SHARED_CORES] : []),
  ]
}

function latencySentences({ p99Ms, p99MsOf, hasNoP99, p99BeforeMs }: CarriedLoad): string[] {
  const ofKinds = Object.entries(p99MsOf ?? {}).map(
    ([kind, ms]) => `${formatDuration(ms)} for ${kind}`,
  )
  // Earlier releases have one figure for both kinds.
  const figures = p99MsOf || p99Ms === undefined ? ofKinds : [formatDuration(p99Ms)]
  const before =
    p99BeforeMs === undefined
      ? ''
      : ` (${formatDuration(p99BeforeMs)} in the 10 s before the fault)`
  const failed =
    ofKinds.length === 1 ? (p99MsOf?.writes === undefined ? 'writes' : 'reads') : 'operations'
  return [
    ...(figures.length > 0 ? [`The p99 in that time was ${figures.join(' and ')}${before}.`] : []),
    ...(hasNoP99 ? [`Over 1 % of a zone's ${failed} failed.`] : []),
  ]
}

function busySentences({ bottleneck }: CarriedLoad): string[] {
  if (bottleneck?.share === undefined) return []
  const who = bottleneck.of === 'host' ? "The lab's machine" : 'One of our clients'
  return [`${who} had no CPU time to spare for ${percent(bottleneck.share)} of the fault.`]
}

export function overloadSentences(load: CarriedLoad | undefined): string[] {
  if (!load?.overload) return []
  const { promptPerSecond, medianMs, medianBeforeMs } = load.overload
  return [
    `The surviving servers seem to have been overloaded. Before the heal, they answered ${rateText(promptPerSecond)} of ${rateText(load.offeredPerSecond)} operations a second in time, ` +
      `and the median latency had risen from ${formatDuration(medianBeforeMs)} to ${formatDuration(medianMs)}.`,
  ]
}

export function rateText(perSecond: number): string {
  return perSecond.toLocaleString('en-US', { maximumFractionDigits: perSecond < 10 ? 1 : 0 })
}
