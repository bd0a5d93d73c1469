import { bySeverity, type Cause, type Risk } from '../../base/model/risk.ts'
import type { Advice, Topology } from '../../base/model/topology.ts'
import type { Finding, Rule, TopologyRule } from '../topology/rule.ts'

/** The risks that these rules find in what the servers have answered, in the order of the rules. */
export function risksIn(topology: Topology, rules: readonly TopologyRule[]): Risk[] {
  return rules.flatMap((rule) => (rule.find?.({ topology }) ?? []).map((one) => riskOf(rule, one)))
}

/** What the servers' answers show: the risks, and the ids of the rules that they settle. */
export interface Answers {
  readonly risks: readonly Risk[]
  readonly answered: readonly string[]
}

export function answersIn(topology: Topology, rules: readonly TopologyRule[]): Answers {
  return { risks: risksIn(topology, rules), answered: answeredIn(topology, rules) }
}

export function answeredIn(topology: Topology, rules: readonly TopologyRule[]): string[] {
  return rules.filter(({ isAnswered }) => isAnswered?.(topology)).map(({ id }) => id)
}

/**
 * The servers' risks, and those of the objects that the servers have neither settled nor reported as
 * at least as severe.
 */
export function joinRisks(
  { risks, answered = [] }: Pick<Answers, 'risks'> & Partial<Answers>,
  ofObjects: readonly Risk[],
): Risk[] {
  const isCovered = (risk: Risk): boolean =>
    answered.includes(risk.id) ||
    risks.some((own) => own.id === risk.id && bySeverity(own, risk) <= 0)
  return [...risks, ...ofObjects.filter((risk) => !isCovered(risk))]
}

export function riskOf(
  { id, severity }: Pick<Rule, 'id' | 'severity'>,
  { object: _object, zones = [], ...finding }: Finding,
): Risk {
  return { id, severity, ...finding, ...(zones.length > 0 && { zones }) }
}

/** A cause that a run has seen, under the rule that would have foreseen it. */
export function causeOf({ id }: Pick<Rule, 'id'>, { reason, fix }: Advice): Cause {
  return { id, reason, fix }
}

/** The risks that stop a database without this zone, as the causes of an outage. */
export function causesWithout(zone: string, risks: readonly Risk[]): Cause[] {
  return risks
    .filter(({ effect, zones }) => effect === 'outage' && zones?.includes(zone))
    .map((risk) => causeOf(risk, risk))
}

/** Zones in a sentence. Planned pods have none yet. */
export function zonesText({ isPlanned }: Topology, zones: readonly string[]): string {
  return isPlanned ? 'one zone' : zones.join(' or ')
}
