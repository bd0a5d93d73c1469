import { primaryOf, zonesOf } from '../../base/model/topology.ts'
import { presentOf, replicasFix, sharedLabels } from '../topology/fixes.ts'
import { objectOf } from '../topology/parts.ts'
import { isReady } from '../topology/quorum.ts'
import type { Finding, Rule, Subject } from '../topology/rule.ts'
import { changedByFailover, type Gate, gatesOf } from '../topology/webhooks.ts'
import { zonesText } from './findings.ts'

export const WEBHOOK_IN_ONE_ZONE: Rule = {
  id: 'webhook-in-one-zone',
  severity: 'high',
  isDoubt: true,
  isSurveyOnly: true,
  summary:
    'An admission webhook must approve the changes of a failover, and runs in one zone. Medium while the primary is in another, and low if its pods or its reach are unknown.',
  find(subject) {
    const { webhooks = [] } = subject.around.view
    const changed = webhooks.length > 0 && changedByFailover(subject, subject.around)
    if (!changed || subject.servers.length < 2) return []
    const gates = gatesOf(subject, changed, webhooks).toSorted(
      (a, b) => Number(a.isCertain) - Number(b.isCertain),
    )
    const byService = new Map(
      gates.map((gate) => [`${gate.service.namespace}/${gate.service.name}`, gate]),
    )
    return [...byService.values()].flatMap((gate) => findingsOf(gate, subject))
  },
}

function findingsOf(
  { name, owner, service, isCertain }: Gate,
  { topology, around }: Subject,
): Finding[] {
  const parts = around.workloads.filter(
    ({ shared, members }) =>
      shared.namespace === service.namespace &&
      around
        .servicesOf(members[0]?.pod ?? {})
        .some(({ metadata }) => metadata?.name === service.name),
  )
  const zones = zonesOf(parts.flatMap(({ members }) => members).filter(isReady))
  if (zones.length > 1) return []
  const [part] = parts
  // An operator that serves its own webhook has the risk `operator-in-one-zone` already.
  if (
    part &&
    topology.dependencies?.some(
      ({ role, object }) => role === 'promoter' && object === objectOf(part),
    )
  )
    return []
  const exempt = `exempt the database's namespace in ${owner}`
  const gate = `A failover of ${topology.name} ${isCertain ? 'needs' : 'may need'} the approval of the webhook ${name}`
  if (!part || zones.length === 0) {
    const fix = `Check that Service ${service.namespace}/${service.name} has pods in 2 zones, or ${exempt}.`
    return [{ severity: 'low', reason: `${gate}, and no ready pod of it was seen.`, fix }]
  }
  const { kind, members } = part
  const advice = {
    fix: `Either ${exempt}, or spread the webhook. ${replicasFix(`${kind} ${part.name}`, sharedLabels(members), presentOf(members))}`,
    object: objectOf(part),
  }
  const where = `${gate}, which runs only in ${zonesText(topology, zones)}.`
  if (!isCertain) return [{ severity: 'low', reason: where, ...advice }]
  const primary = primaryOf(topology)?.zone
  const result = 'no new primary takes clients until the webhook runs elsewhere.'
  return primary === undefined || zones.includes(primary)
    ? [
        {
          reason: `${where} If that zone is lost with the primary, ${result}`,
          ...advice,
          zones,
          effect: 'outage',
        },
      ]
    : [
        {
          severity: 'medium',
          reason: `${where} If the primary ever shares that zone and is lost, ${result}`,
          ...advice,
        },
      ]
}
