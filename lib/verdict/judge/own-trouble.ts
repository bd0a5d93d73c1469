import { isUnrecorded } from '../../base/model/operation.ts'
import type { BusySpan } from '../../base/model/rate.ts'
import { listOf } from '../../base/std/list-of.ts'
import { casesOf, type LoadRecord, type OwnTrouble, stallsIn } from './cases.ts'
import { isIn, type Span, timeIn } from './span.ts'

/** Says which trouble of ours keeps a limit from being judged in these zones, and in this time. */
export function troubleText(
  trouble: OwnTrouble,
  load: LoadRecord,
  zones: readonly string[],
  span: Span,
): string {
  const { logged, busy } = load
  const { background } = casesOf(load).seen
  const isOwn = ({ zone, dueNs }: { zone: string; dueNs: number }): boolean =>
    zones.includes(zone) && isIn(dueNs, span)
  const own = logged.filter(isOwn)
  if (trouble === 'unrecorded') {
    const silent = new Set(
      [...own, ...background.filter(isOwn)].filter(isUnrecorded).map(({ zone }) => zone),
    )
    return `Service in ${listOf([...silent])} was not measured, because the clients there were lost.`
  }
  if (trouble === 'starved')
    return `Our clients in ${listOf([...stallsIn(own).keys()])} stood still, and the limit was broken only then. The machine was probably short of CPU.`
  return `The limit was broken only while ${bottleneckText(bottleneckIn(busy, span) ?? 'host')}`
}

/** Ends the text of a limit that seemed to be met, but may not be without our own trouble. */
export const MAY_BE_HIDDEN =
  'That is not certain, because our own clients were lost or short of CPU for a part of that time.'

/** Which of our own limits was reached in this time. A busy host slows the clients too. */
export function bottleneckIn(busy: readonly BusySpan[], span: Span): BusySpan['of'] | undefined {
  const within = busy.filter((one) => timeIn([one])(span) > 0)
  return (['search', 'host', 'client'] as const).find((of) => within.some((one) => one.of === of))
}

const BOTTLENECKS: Readonly<Record<BusySpan['of'], string>> = {
  host: "the lab's machine had no CPU time to spare. Lower the rate, or use more cores.",
  client: 'our own clients had no CPU time to spare. Lower the rate, or give their nodes more CPU.',
  search:
    'the servers had the writes of the search for headroom to catch up with. To judge their return, run this without a search.',
}

/** Completes "while …", and gives advice. */
export function bottleneckText(of: BusySpan['of']): string {
  return BOTTLENECKS[of]
}
