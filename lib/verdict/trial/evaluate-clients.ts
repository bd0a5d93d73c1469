import type { ServiceWindow } from '../checkers/interruption.ts'
import { measureLoad } from '../checkers/carried-load.ts'
import { judgeLoad, type LoadFinding } from '../checkers/load-limits.ts'
import { breaksLimit } from '../checkers/outage.ts'
import { bottleneckIn, bottleneckText, HARDLY_ANY, withoutBusyTime } from '../checkers/starved.ts'
import {
  type Interruption,
  isSickZone,
  type Outage,
  type ZoneTrial,
} from '../../base/model/zone-trial.ts'
import { outageText, SERVICE_KINDS } from '../../base/wording/outage-text.ts'
import { formatDuration } from '../../base/std/text.ts'
import { earlyEvictionDoubts } from './early-eviction.ts'
import { evaluateData } from './evaluate-data.ts'
import { type Conclusion, conclusionOf, type Doubt, type TrialFindings } from './findings.ts'
import type { ClientsFacts } from './record.ts'
import type { ReturnedZone, Service } from './trial-history.ts'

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
}

type Kind = 'writes' | 'reads'

/** How the clients were served in one part of a trial. */
interface Period extends Service {
  readonly window: ServiceWindow
  readonly zones: readonly string[]
  /** The same for the clients of some of the zones. */
  readonly of: (zones: readonly string[]) => Service
  readonly returned: ReturnedZone | undefined
}

/** The conditions of docs/concepts/verdict.md, for the clients of any database or application. */
export function evaluateClients(facts: ClientsFacts): ClientsVerdict {
  const { plan, course, history } = facts
  const dark = periodOf(facts, course.dark)
  const after = course.after && periodOf(facts, course.after, course.returned)
  const { loss, staleReads, vanishedWrites, ...data } = evaluateData(facts)
  const load =
    facts.load &&
    measureLoad(history.records, facts.load, { ...course.dark, takesServers: !isSickZone(plan) })
  const service = withLoadLimits(
    evaluateService(facts, dark, after),
    facts.load ? judgeLoad(load, plan.p99Ms) : [],
  )
  const darkMs = Math.round((course.dark.untilNs - course.dark.fromNs) / 1e6)
  const cutOffStaleMs = history.staleMs(plan.zone, plan.others, course.dark)
  const measured = (kind: Kind): Interruption => ({
    ...dark[kind],
    ...(after ? { afterHeal: after[kind].outage } : {}),
  })
  return {
    data,
    service,
    wasServedInDark: [dark.writes, dark.reads].every(
      ({ outage }) => outage.recovered && outage.badMs <= plan.limitMs,
    ),
    row: {
      ...conclusionOf([{ data, service }]),
      darkMs,
      // Our own tables say nothing about data of the user that had no service.
      ...(course.unavailable.length > 0
        ? {}
        : { writes: measured('writes'), reads: measured('reads') }),
      ...(loss ? { loss } : {}),
      ...(load && { load }),
      ...(staleReads > 0 ? { staleReads } : {}),
      ...(vanishedWrites > 0 ? { vanishedWrites } : {}),
      ...(cutOffStaleMs > 0 ? { cutOffStaleMs } : {}),
    },
  }
}

function periodOf(
  { plan: { others }, history }: ClientsFacts,
  window: ServiceWindow,
  returned?: ReturnedZone,
): Period {
  const zones = returned ? [...others, returned.zone] : others
  const of = (some: readonly string[]): Service =>
    history.service(
      others.filter((zone) => some.includes(zone)),
      window,
      some.some((zone) => zone === returned?.zone) ? returned : undefined,
    )
  return { ...of(zones), window, zones, of, returned }
}

function evaluateService(
  facts: ClientsFacts,
  dark: Period,
  after: Period | undefined,
): TrialFindings {
  const { plan, course, history, doubts, onlyReads } = facts
  const { zone, limitMs, hasNoLimit } = plan
  const limit = formatDuration(limitMs)
  const isFinal = course.diagnoses.some((cause) => cause.isFinal)
  const wrong = [...(facts.problems ?? [])]
  // The client of a zone that is cut off must go on too, because it gets the writes that are at risk.
  const cutOff = plan.fault === 'zone-partition' ? history.service([zone], course.dark) : undefined
  const unrecorded = [dark, after, cutOff].flatMap((service) => service?.unrecorded ?? [])
  // A last read without a record may be the one that an old primary has answered.
  unrecorded.push(...history.unrecordedSince(course.stoppedNs ?? Infinity))
  const unknown = [...Map.groupBy(unrecorded, (operation) => operation.zone)].map(
    ([of, { length }]): Doubt => ({
      kind: 'unrecorded',
      text: `Our client in ${of} left no record of ${length.toLocaleString('en-US')} operations.`,
    }),
  )
  if (course.unavailable.length > 0)
    wrong.push({
      kind: 'data-unavailable',
      text: `Some of your data was not served without ${zone}.`,
    })
  for (const [what, kind] of SERVICE_KINDS) {
    if (onlyReads && kind === 'writes') continue
    const { outage } = dark[kind]
    const overLimit = (period: Period, subject: string): void => {
      const problem = `${subject} ${overLimitText(period[kind].outage, limitMs)} (limit: ${limit}).`
      const excuse = isFinal ? undefined : blameOnOurSide(facts, kind, period, problem)
      if (excuse === undefined) wrong.push({ kind: 'over-limit', text: problem })
      else if (unknown[0]?.kind !== excuse.kind) unknown.unshift(excuse)
    }
    const isDown = !outage.recovered && !hasNoLimit
    if (!hasNoLimit && breaksLimit(outage, limitMs)) overLimit(dark, what)
    else if (isDown && isFinal && kind === 'writes') {
      wrong.push({
        kind: 'cannot-resume',
        text: `${what} stopped, and could not resume without ${zone}.`,
      })
    } else if (isDown)
      unknown.push({
        kind: 'not-steady',
        text: `${what} were not seen to be steady without ${zone}.`,
      })
    else if (after && breaksLimit(after[kind].outage, limitMs)) {
      overLimit(after, `When ${zone} came back, ${kind}`)
    } else if (!after?.[kind].outage.recovered)
      unknown.push({
        kind: 'not-steady',
        text: `${what} were not seen to be steady after the heal.`,
      })
  }
  return {
    wrong,
    unknown: [...doubts, ...unknown, ...failoverDoubts(facts), ...earlyEvictionDoubts(plan, dark)],
    summary: `${onlyReads ? 'Reads' : `Writes ${outageText(dark.writes.outage)}, and reads`} ${outageText(dark.reads.outage)} (${hasNoLimit ? 'no limit without the goal rto' : `limit: ${limit}`}).`,
  }
}

function overLimitText(outage: Outage, limitMs: number): string {
  if (outage.badMs > limitMs) return outageText(outage)
  return `were unreliable for at least ${formatDuration(outage.unsteadyMs)}, and never became steady`
}

function withLoadLimits(service: TrialFindings, findings: readonly LoadFinding[]): TrialFindings {
  const told = (wanted: boolean | undefined): string[] =>
    findings.filter(({ measure }) => measure.holds === wanted).map(({ text }) => text)
  return {
    ...service,
    wrong: [
      ...service.wrong,
      ...told(false).map((text) => ({ kind: 'load-not-carried', text }) as const),
    ],
    unknown: [
      ...told(undefined).map((text) => ({ kind: 'own-limit', text }) as const),
      ...service.unknown,
    ],
  }
}

/** Says so if a broken limit holds without our own busy time, or without the clients of ours that were starved. */
function blameOnOurSide(
  { plan: { limitMs, others }, history, load }: ClientsFacts,
  kind: Kind,
  period: Period,
  problem: string,
): Doubt | undefined {
  const { window, zones, returned } = period
  if (1 - period[kind].outage.failed < HARDLY_ANY) return undefined
  const starved = history.starved(zones, window)
  const punctual = zones.filter((zone) => !starved.includes(zone))
  if (!breaksLimit(period.of(punctual)[kind].outage, limitMs)) {
    const who = `Our ${starved.length === 1 ? 'client' : 'clients'} in ${starved.join(' and ')}`
    const text = `${who} sent many operations late, and no other client broke the limit. The machine was probably short of CPU.`
    return { kind: 'client-starved', text }
  }
  const bottleneck = load && bottleneckIn(load.busy, window)
  if (!bottleneck) return undefined
  const relieved = history.service(others, window, returned, (due) => withoutBusyTime(due, load))
  const [{ outage }, { outage: left }] = [period[kind], relieved[kind]]
  // A trial ends a fault as soon as its limit is broken, so any busy second would bring it below that.
  if (breaksLimit(left, limitMs) || (!outage.recovered && left.badMs > outage.badMs / 2))
    return undefined
  return { kind: 'own-limit', text: `${problem} That was only while ${bottleneckText(bottleneck)}` }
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
