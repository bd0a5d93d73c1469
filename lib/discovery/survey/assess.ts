import { bySeverity, type Risk } from '../../base/model/risk.ts'
import type { Unapplied } from '../../cluster/manifests/repository/source.ts'
import { allRules, risksOf } from '../rules/rules.ts'
import { discover, type DiscoveredDatabase } from '../topology/discover.ts'
import type { Outlook } from '../topology/outlook.ts'
import { objectOf } from '../topology/parts.ts'
import type { ClusterView } from '../topology/read-cluster.ts'
import type { Rule } from '../topology/rule.ts'
import { doubtOf } from './doubts.ts'
import { outlinedOf, podCounts } from './outlined.ts'
import { readsZoneLabel } from '../topology/zone-label.ts'
import { type UnknownWorkload, unknownWorkloadOf } from './unknown-workloads.ts'
import { reasonIn } from './reason.ts'
import { slowReturnOf } from './slow-return.ts'

/** The worst comes first. None of them is "survives": only a run shows that. */
export const RESULTS = ['at-risk', 'cant-tell', 'no-risk-found'] as const
export type Result = (typeof RESULTS)[number]

/** With a rule's id after it, the annotation that accepts a risk. Its value is the reason. */
export const ACCEPT = 'zonefall.io/accept-'

/** In place of a rule's id, it accepts what was not applied. */
const UNREAD = 'unread'

export interface SurveyedRisk extends Risk {
  /** The reason that the annotation gives. */
  readonly accepted?: string
  /** The object to change: `Deployment/shop/router`. */
  readonly object: string
}

export interface Assessment extends Outlook, UnknownWorkload {
  /** Null if zonefall doesn't know it. */
  readonly system: string | null
  readonly result: Result
  readonly reason: string
  /** What the objects don't tell, also for a database that is at risk. */
  readonly doubt: string | null
  /** What could change the answer, and was not read or not applied. Absent if there is nothing. */
  readonly unapplied?: readonly Unapplied[]
  /** What the result assumes, because no schema was seen. */
  readonly unseenSchema?: string
  /** A note on how long the probes let a server with a large volume start. */
  readonly slowReturn?: string
  readonly risks: readonly SurveyedRisk[]
}

/**
 * Judges all databases of a view, sorted by namespace and name.
 *
 * @param warn gets the annotations that accept nothing
 */
export function assessCluster(view: ClusterView, warn?: (notice: string) => void): Assessment[] {
  return assessSubjects(discover(view), warn)
}

/**
 * The only place that decides "no risk found".
 *
 * @param evidentOf gives the risk that only all manifests together show, for a database in doubt
 * @param unappliedOf gives what the reader of the files has assumed or left out for a database
 */
export function assessSubjects(
  subjects: readonly DiscoveredDatabase[],
  warn?: (notice: string) => void,
  evidentOf?: (subject: DiscoveredDatabase) => Risk | undefined,
  unappliedOf?: (subject: DiscoveredDatabase) => readonly Unapplied[],
): Assessment[] {
  const rules = allRules()
  return subjects.map((subject) => {
    const outlined = subject.members.length === 0 ? outlinedOf(subject) : undefined
    const shown = outlined?.parts[0]?.subject ?? subject
    const accepted = acceptedRisks(shown, rules, warn)
    const unknown = unknownWorkloadOf(subject, annotationsOf(subject))
    const unseenSchema = subject.servers[1] && subject.system?.schema?.unseen(subject)
    const slowReturn = slowReturnOf(subject)
    const found =
      outlined?.parts
        .concat(outlined.ofSettings)
        .flatMap((part) => risksOf(part.subject, part.applies))
        .map(({ risk }) => ({ risk, object: objectOf(subject.parts[0]) }))
        .toSorted((a, b) => bySeverity(a.risk, b.risk)) ?? risksOf(subject)
    const ofObjects = outlined?.doubt ?? doubtOf(subject)
    const evident = ofObjects === undefined ? undefined : evidentOf?.(subject)
    if (evident) found.unshift({ risk: evident, object: objectOf(subject.parts[0]) })
    const risks = found.map(({ risk: { needs: _needs, ...risk }, object }): SurveyedRisk => {
      const reason = accepted.get(risk.id) ?? unknown.notADatabase
      return { ...risk, object, ...(reason === undefined ? {} : { accepted: reason }) }
    })
    const unsure = risks.filter(
      ({ id, severity }) =>
        severity === 'low' && rules.some((rule) => rule.id === id && rule.isDoubt),
    )
    const open = unsure.find((risk) => risk.accepted === undefined)
    const unapplied = (unappliedOf?.(subject) ?? []).filter(
      ({ wasRead }) => wasRead ?? !accepted.has(UNREAD),
    )
    const [first] = unapplied
    // An evident risk answers the doubt of the objects, so only what was not applied is still open.
    const doubt =
      (evident ? first?.reason : ofObjects) ??
      (open &&
        `${open.reason} If that is harmless here, give the reason in the annotation ${ACCEPT}${open.id}.`) ??
      (first ? first.reason : null)
    const unread = unsure
      .filter(
        ({ id, accepted: why }) =>
          !why && rules.some((rule) => rule.id === id && rule.doubtsUnread),
      )
      .map(({ reason }) => ({ reason }))
    const system = subject.mode.title ?? subject.system?.title ?? outlined?.title ?? null
    return {
      ...subject.outlook,
      ...(outlined && podCounts(outlined)),
      system,
      ...resultOf(subject, risks, doubt, unsure),
      doubt,
      ...(unapplied.length + unread.length > 0 && { unapplied: [...unapplied, ...unread] }),
      ...(unseenSchema && { unseenSchema }),
      ...(slowReturn && { slowReturn }),
      ...unknown,
      risks,
    }
  })
}

function annotationsOf({ namespace, parts, around }: DiscoveredDatabase): Map<string, string> {
  return new Map(
    parts
      .flatMap((part) => [part.template, around.object(part.kind, namespace, part.name)])
      .flatMap((object) => Object.entries(object?.metadata?.annotations ?? {})),
  )
}

function acceptedRisks(
  database: DiscoveredDatabase,
  rules: readonly Rule[],
  warn?: (notice: string) => void,
): Map<string, string> {
  const accepted = new Map<string, string>()
  const { namespace, name } = database
  for (const [key, reason] of annotationsOf(database)) {
    if (!key.startsWith(ACCEPT)) continue
    const id = key.slice(ACCEPT.length)
    const fault =
      id !== UNREAD && rules.every((rule) => rule.id !== id)
        ? `there is no rule ${id}`
        : reasonIn(reason) === undefined
          ? 'its value must give a reason'
          : undefined
    if (fault === undefined) accepted.set(id, reason.trim())
    else warn?.(`${namespace}/${name}: the annotation ${key} accepts nothing: ${fault}.`)
  }
  return accepted
}

function resultOf(
  subject: DiscoveredDatabase,
  risks: readonly Risk[],
  doubt: string | null,
  vouchedFor: readonly Risk[],
): Pick<Assessment, 'result' | 'reason'> {
  const [worst] = risks
  if (worst && worst.severity !== 'low') return { result: 'at-risk', reason: worst.reason }
  if (doubt !== null) return { result: 'cant-tell', reason: doubt }
  const { mode, reading, members, topology, parts, around } = subject
  const left =
    mode.decides === 'kubernetes'
      ? 'a server is left that can be the primary'
      : `a majority of ${mode.decides === 'copies' ? 'replicas' : 'votes'} is left`
  const scheduler = members
    .map(({ template }) => template.spec?.schedulerName)
    .find((name) => name && name !== 'default-scheduler')
  const assumes = [
    reading.assumes ?? mode.assumes,
    ...new Set(vouchedFor.map(({ id }) => `what your annotation says of ${id}`)),
    topology.isPlanned &&
      !around.view.kubernetes &&
      parts.some(readsZoneLabel) &&
      'Kubernetes 1.35 or newer, where pods know their zone (name yours with --kubernetes)',
    topology.isPlanned &&
      scheduler &&
      `that the scheduler ${scheduler} follows the same rules as the default one`,
  ]
    .filter(Boolean)
    .join(', and ')
  return {
    result: 'no-risk-found',
    reason: `Without any one zone, ${left}. This assumes ${assumes ? `${assumes}. It also assumes ` : ''}that the zone fails cleanly, that the others can carry its load, and that the API server stays up. It covers the servers, and not their clients.`,
  }
}
