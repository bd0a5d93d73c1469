import { isSickZone } from '../../base/model/zone-trial.ts'
import { formatDuration } from '../../base/std/text.ts'
import { outageText, SERVICE_KINDS } from '../../base/wording/outage-text.ts'
import { type Checked, checkDowntime, checkP99, checkRate } from '../checkers/limits.ts'
import type { OperationGroup } from '../judge/operation-groups.ts'
import { type LoadScope, zonesFor } from '../judge/carried.ts'
import { troubleText } from '../judge/own-trouble.ts'
import type { Doubt, Problem, TrialFindings } from './findings.ts'
import type { ClientsFacts } from './record.ts'
import type { Service } from './trial-history.ts'

interface ServiceFindings extends TrialFindings {
  readonly wasServedInDark: boolean
  readonly limits: Readonly<Record<'rtoMs' | 'p99Ms', readonly Checked[]>>
}

const DURING = { when: 'during the fault', phase: 'during' } as const

const DOUBT_KINDS = {
  unrecorded: 'unrecorded',
  starved: 'client-starved',
  busy: 'own-limit',
} as const

/** The client of a sick zone keeps its share, so the database must carry that too. */
export function loadScopeOf({ plan, course }: ClientsFacts): LoadScope {
  const { fromNs, untilNs } = course.dark
  const zones = isSickZone(plan) ? [plan.zone, ...plan.others] : plan.others
  return { fromNs, untilNs, zones: zonesFor(zones), failoverLimitMs: plan.limitMs }
}

/** A trial's limits on the service. The downtime has one budget while the zone is dark, and one after the heal. */
export function evaluateService(
  facts: ClientsFacts,
  dark: Service,
  after: Service | undefined,
): ServiceFindings {
  const { plan, course, onlyReads } = facts
  const kinds = SERVICE_KINDS.filter(([, kind]) => !onlyReads || kind === 'reads')
  const downtimes = kinds.map(([what, kind]) => evaluateDowntime(facts, dark, after, what, kind))
  const isDown = downtimes.some(({ wrong }) => wrong.length > 0)
  const { p99, rate } = loadLimits(facts, dark)
  // Downtime that has broken its limit needs no second message.
  const told = isDown ? [] : [...rate, ...p99]
  const unavailable = `Some of your data was not served without ${plan.zone}.`
  const limit = plan.hasNoLimit
    ? 'no limit without the goal rto'
    : `limit: ${formatDuration(plan.limitMs)}`
  return {
    wrong: [
      ...(course.unavailable.length > 0
        ? [{ kind: 'data-unavailable', text: unavailable } as const]
        : []),
      ...downtimes.flatMap(({ wrong }) => wrong),
      ...told
        .filter(({ verdict }) => verdict === 'false')
        .map(({ text }): Problem => ({ kind: 'load-not-carried', text })),
    ],
    unknown: [
      ...downtimes.flatMap(({ unknown }) => unknown),
      ...told
        .filter(({ verdict }) => verdict === 'unknown')
        .map(({ text, doubt }): Doubt => ({
          kind: doubt ? DOUBT_KINDS[doubt] : 'not-steady',
          text,
        })),
    ],
    summary: `${onlyReads ? 'Reads' : `Writes ${outageText(dark.writes.outage)}, and reads`} ${outageText(dark.reads.outage)} (${limit}).`,
    wasServedInDark: downtimes.every(({ inDark }) => inDark?.verdict === 'true'),
    limits: {
      rtoMs: downtimes.flatMap(({ inDark, later }) => [inDark ?? [], later ?? []].flat()),
      p99Ms: p99,
    },
  }
}

/** Only a sick zone may leave a load uncarried, and only if no rate is stated. */
function loadLimits(facts: ClientsFacts, { load }: Service): Record<'p99' | 'rate', Checked[]> {
  const { plan, course } = facts
  const scope = loadScopeOf(facts)
  const hasRate = (load.statedRate !== undefined || !isSickZone(plan)) && !plan.acceptsErrors
  // A fault that was ended early may not have had its failover yet.
  const isCutShort = facts.isCutShort === true || (course.harm ?? course.cutShort) !== undefined
  const unlessCutShort = (found: Checked[]): Checked[] =>
    isCutShort ? found.map(withoutVerdict) : found
  return {
    p99: plan.p99Ms === undefined ? [] : unlessCutShort(checkP99(load, scope, plan.p99Ms, DURING)),
    rate: hasRate && !isCutShort ? [checkRate(load, scope, DURING)] : [],
  }
}

function withoutVerdict({ text, measures }: Checked): Checked {
  return { verdict: 'unknown', text, measures: measures.map(({ holds: _holds, ...rest }) => rest) }
}

function evaluateDowntime(
  { plan: { zone, limitMs, hasNoLimit, isReturnKnown }, course }: ClientsFacts,
  dark: Service,
  after: Service | undefined,
  what: string,
  kind: OperationGroup,
): Pick<TrialFindings, 'wrong' | 'unknown'> & Record<'inDark' | 'later', Checked | undefined> {
  const judged = ({ load, scope }: Service, phase: string): Checked | undefined =>
    checkDowntime(load, [scope], kind, limitMs, { phase })[0]
  const [inDark, later] = [judged(dark, 'during'), after && judged(after, 'after')]
  const failed = (problem: Problem) => ({ inDark, later, wrong: [problem], unknown: [] })
  const overLimit = (subject: string, { [kind]: { outage } }: Service): string => {
    const how =
      outage.badMs > limitMs
        ? outageText(outage)
        : `were unreliable for at least ${formatDuration(outage.unsteadyMs)}, and never became steady`
    return `${subject} ${how} (limit: ${formatDuration(limitMs)}).`
  }
  const afterReturn = `When ${zone} came back, ${kind}`
  if (!hasNoLimit && inDark?.verdict === 'false')
    return failed({ kind: 'over-limit', text: overLimit(what, dark) })
  const isFinal = kind === 'writes' && course.diagnoses.some((cause) => cause.isFinal)
  if (!hasNoLimit && isFinal && !dark.writes.outage.recovered)
    return failed({
      kind: 'cannot-resume',
      text: `${what} stopped, and could not resume without ${zone}.`,
    })
  if (after && later?.verdict === 'false')
    return failed({ kind: 'over-limit', text: overLimit(afterReturn, after) })
  const doubtsIn = (
    service: Service | undefined,
    found: Checked | undefined,
    subject: string,
    when: string,
  ): Doubt[] => {
    if (found?.verdict === 'true') return []
    const notSteady = `${what} were not seen to be steady ${when}.`
    if (!service || !found?.doubt) return [{ kind: 'not-steady', text: notSteady }]
    const { load, scope } = service
    const { badMs, unsteadyMs } = service[kind].outage
    const zones = [...scope.zones, ...(scope.returned ?? []).map((one) => one.zone)]
    const seen = Math.max(badMs, unsteadyMs) > limitMs ? overLimit(subject, service) : notSteady
    const why = troubleText(found.doubt, load, zones, scope)
    return [
      {
        kind: DOUBT_KINDS[found.doubt],
        text: found.doubt === 'unrecorded' ? why : `${seen} ${why}`,
      },
    ]
  }
  const unknown = [
    ...(hasNoLimit ? [] : doubtsIn(dark, inDark, what, `without ${zone}`)),
    ...(isReturnKnown ? [] : doubtsIn(after, later, afterReturn, 'after the heal')),
  ]
  return { inDark, later, wrong: [], unknown: unknown.slice(0, 1) }
}
