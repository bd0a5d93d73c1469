import { type Interruption, isSickZone, type ZoneTrial } from '../../base/model/zone-trial.ts'
import { measureLoad } from '../checkers/carried-load.ts'
import type { Checked } from '../checkers/limits.ts'
import { headroomIn } from '../headroom/goal.ts'
import { lengthOf, timeIn } from '../judge/span.ts'
import { earlyEvictionDoubts } from './early-eviction.ts'
import { evaluateData } from './evaluate-data.ts'
import { evaluateUnservedSets } from './unserved-sets.ts'
import { evaluateService, loadScopeOf } from './evaluate-service.ts'
import { type Conclusion, conclusionOf, type Doubt, type TrialFindings } from './findings.ts'
import type { ClientsFacts } from './record.ts'
import type { Service } from './trial-history.ts'

/** The verdict on one set of clients, with its two checks. */
export interface ClientsVerdict {
  readonly row: Conclusion &
    Pick<
      ZoneTrial,
      | 'darkMs'
      | 'writes'
      | 'reads'
      | 'loss'
      | 'load'
      | 'staleReads'
      | 'cutOffStaleMs'
      | 'vanishedWrites'
    >
  readonly data: TrialFindings
  readonly service: TrialFindings
  /** Whether the service was back within the limit while the zone was dark. */
  readonly wasServedInDark: boolean
  /** The figures for the goals `rto` and `p99`. */
  readonly limits: Readonly<Record<'rtoMs' | 'p99Ms', readonly Checked[]>>
}

/** The conditions of docs/concepts/trials.md, for the clients of any database or application. */
export function evaluateClients(facts: ClientsFacts): ClientsVerdict {
  const { plan, course, history } = facts
  const dark = history.service(plan.others, course.dark, undefined, facts.load)
  const afterHeal =
    course.after && history.service(plan.others, course.after, course.returned, facts.load)
  const after = plan.isReturnKnown ? undefined : afterHeal
  const { loss, staleReads, vanishedWrites, ...ofData } = evaluateData(facts)
  const data = {
    ...ofData,
    unknown: [...unrecordedDoubts(facts, dark, afterHeal), ...ofData.unknown],
  }
  const { limits, wasServedInDark, ...found } = evaluateService(facts, dark, after)
  // Downtime that has broken its limit needs no second message.
  const unserved = found.wrong.length > 0 ? { wrong: [], unknown: [] } : evaluateUnservedSets(facts)
  const service = {
    ...found,
    wrong: [...(facts.problems ?? []), ...found.wrong, ...unserved.wrong],
    unknown: [
      ...facts.doubts,
      ...found.unknown,
      ...unserved.unknown,
      ...failoverDoubts(facts),
      ...earlyEvictionDoubts(plan, dark),
    ],
  }
  const load = facts.load && measureLoad(dark.load, loadScopeOf(facts), !isSickZone(plan))
  const headroom = facts.load && headroomIn(facts.load)
  // A search could hide a late effect, so its time clears no risk.
  const darkMs = Math.round(
    (lengthOf(course.dark) - timeIn(facts.load?.searches)(course.dark)) / 1e6,
  )
  const cutOffStaleMs = history.staleMs(plan.zone, plan.others, course.dark)
  const measured = (kind: 'writes' | 'reads'): Interruption => ({
    ...dark[kind],
    ...(after ? { afterHeal: after[kind].outage } : {}),
  })
  return {
    data,
    service,
    wasServedInDark: wasServedInDark && unserved.wrong.length + unserved.unknown.length === 0,
    limits,
    row: {
      ...conclusionOf([{ data, service }]),
      darkMs,
      // Our own tables say nothing about data of the user that had no service.
      ...(course.unavailable.length > 0
        ? {}
        : { writes: measured('writes'), reads: measured('reads') }),
      ...(loss ? { loss } : {}),
      ...(load && { load: { ...load, ...(headroom && { headroom }) } }),
      ...(staleReads > 0 ? { staleReads } : {}),
      ...(vanishedWrites > 0 ? { vanishedWrites } : {}),
      ...(cutOffStaleMs > 0 ? { cutOffStaleMs } : {}),
    },
  }
}

/** An operation without a record may be a write that was acknowledged and lost, or the read that shows it. */
function unrecordedDoubts(
  { plan, course, history }: ClientsFacts,
  dark: Service,
  after: Service | undefined,
): Doubt[] {
  // The client of a zone that is cut off must go on too, because it gets the writes that are at risk.
  const cutOff =
    plan.fault === 'zone-partition' ? history.service([plan.zone], course.dark) : undefined
  const unrecorded = [
    ...[dark, after, cutOff].flatMap((service) => service?.unrecorded ?? []),
    ...history.unrecordedSince(course.stoppedNs ?? Infinity),
  ]
  return [...Map.groupBy(unrecorded, ({ zone }) => zone)].map(([zone, { length }]) => ({
    kind: 'unrecorded',
    text: `Our client in ${zone} left no record of ${length.toLocaleString('en-US')} operations.`,
  }))
}

/**
 * The primary may have left the zone before the fault. A driver's name for a server need not be its
 * pod's, so the proof is that one server took all writes before the fault, and none in the end.
 */
function failoverDoubts({ plan, course: { dark }, history }: ClientsFacts): Doubt[] {
  const { zone, others, hasPrimary, hasOneWriter } = plan
  if (!hasPrimary || !hasOneWriter) return []
  const before = history.writers(others, 0, dark.fromNs)
  if (before.length > 1) {
    return [
      {
        kind: 'no-failover-seen',
        text: `The primary changed before the fault, so it may not have been in ${zone}.`,
      },
    ]
  }
  const atEnd = history.writers(others, dark.untilNs - dark.steadyNs, dark.untilNs)
  return before
    .filter((server) => atEnd.includes(server))
    .map((server) => ({
      kind: 'no-failover-seen',
      text: `No failover was tried: ${server} took the writes before the fault, and still did without ${zone}.`,
    }))
}
