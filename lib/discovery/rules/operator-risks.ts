/** What a run must try before it can say that an operator's database survives. */
import { OPERATOR_LABEL } from '../../base/model/operator-label.ts'
import type { Risk } from '../../base/model/risk.ts'
import { primaryOf, zonesOf } from '../../base/model/topology.ts'
import type { DiscoveredDatabase } from '../topology/discover.ts'
import { presentOf, replicasFix, sharedLabels } from '../topology/fixes.ts'
import {
  type Management,
  managementOf,
  markedFor,
  partsOfOperator,
} from '../topology/management.ts'
import { objectOf, type Part } from '../topology/parts.ts'
import { isReady, placedPod } from '../topology/quorum.ts'
import type { Finding, Rule } from '../topology/rule.ts'
import { OPERATOR_IN_ONE_ZONE, OPERATOR_NOT_SEEN } from './dependency-rules.ts'
import { riskOf } from './findings.ts'
import { WEBHOOK_IN_ONE_ZONE } from './webhook-rules.ts'

/**
 * A risk for each workload of the operator and its webhooks that runs in one zone. Only a trial that
 * loses it together with the primary clears it, also if a failover isn't known to need it.
 *
 * @param primary as the servers name it, because not every operator labels it
 * @returns undefined for a database without an operator
 */
export function operatorRisks(database: DiscoveredDatabase, primary?: string): Risk[] | undefined {
  const { namespace, around } = database
  const management = managementOf(database, around)
  if (!management || database.members.length < 2) return undefined
  const members = database.topology.members.map((one) =>
    primary === undefined ? one : { ...one, isPrimary: one.name === primary },
  )
  const subject = { ...database, topology: { ...database.topology, members } }
  const hasPrimary = primaryOf(subject.topology) !== undefined
  const mustBeLost = hasPrimary || management.promotes !== false
  const found = [OPERATOR_IN_ONE_ZONE, WEBHOOK_IN_ONE_ZONE].flatMap((rule: Rule) =>
    (rule.find?.(subject) ?? []).map((finding) => ({ rule, finding })),
  )
  const parts = [
    ...new Set([
      ...partsOfOperator(management, namespace, around),
      ...markedFor(namespace, around),
    ]),
  ]
  // Charts without an operator use its labels too, such as Spilo's.
  const isOnlyLabelled = !management.owner && management.promotes === false
  if (isOnlyLabelled && parts.length === 0) return undefined
  const known = (subject.topology.dependencies ?? []).filter(
    ({ role }) => role === 'promoter' || role === 'operator',
  )
  const others = parts
    .filter((part) => !found.some(({ finding }) => finding.object === objectOf(part)))
    .filter(
      (part) => !known.some(({ pods }) => pods.some(({ name }) => name === part.members[0]?.name)),
    )
    .flatMap((part) =>
      otherPartIn(
        part,
        known.some(({ pods }) => pods.length > 0),
      ),
    )
  const risks = [
    ...found,
    ...others.map((finding) => ({ rule: OPERATOR_IN_ONE_ZONE, finding })),
  ].map(({ rule, finding }) => {
    const part = around.workloads.find((one) => objectOf(one) === finding.object)
    return riskOf(
      rule,
      part && mustBeLost ? { ...finding, needs: needsOf(part, hasPrimary) } : finding,
    )
  })
  const isUp = (part: Part): boolean => part.members.some(isReady)
  const isSeen =
    parts.length > 0 &&
    parts.every(isUp) &&
    known.every(({ pods }) =>
      pods.length === 0 ? markedFor(namespace, around).some(isUp) : pods.some((pod) => pod.isReady),
    )
  return isSeen || !mustBeLost ? risks : [...risks, notSeen(database, management)]
}

/** @param hasKnownPart whether another workload is the operator itself, and so the likelier cause of an outage */
function otherPartIn(part: Part, hasKnownPart: boolean): Finding[] {
  const { kind, name, members } = part
  const zones = zonesOf(members.filter(isReady))
  if (zones.length !== 1) return []
  return [
    {
      ...(hasKnownPart ? { severity: 'low' } : { severity: 'medium', effect: 'outage' }),
      reason: `The operator's ${kind} ${name} runs only in ${zones.join()}, and a failover may need it.`,
      fix: `First check that it can run with several pods. ${replicasFix(`${kind} ${name}`, sharedLabels(members), presentOf(members))}`,
      object: objectOf(part),
      zones,
    },
  ]
}

function needsOf(part: Part, hasPrimary: boolean): NonNullable<Risk['needs']> {
  const ready = part.members.filter(isReady).map(placedPod)
  const [zone] = zonesOf(ready)
  return {
    workload: objectOf(part),
    pods: ready.map(({ name, node = '' }) => ({ name, node })),
    ...(hasPrimary && zone !== undefined && { primaryIn: zone }),
  }
}

function notSeen({ name, namespace }: DiscoveredDatabase, { operator, owner }: Management): Risk {
  const which = operator?.repository ?? owner?.group
  return riskOf(OPERATOR_NOT_SEEN, {
    needsLuck: true,
    reason: `The run found no ready pod of the operator of ${name}${which === undefined ? '' : ` (${which})`}, so it can't tell whether a failover works without it.`,
    fix: `Check that the operator runs. If it does, give its pods and those of its webhooks this label:\n${OPERATOR_LABEL}: ${namespace}`,
  })
}
