import type { Cause, Risk } from '../model/risk.ts'
import type { Advice, Topology } from '../model/topology.ts'
import type { Finding, Rule, TopologyRule } from '../topology/rule.ts'

/** The risks that these rules find in what the servers have answered, in the order of the rules. */
export function risksIn(topology: Topology, rules: readonly TopologyRule[]): Risk[] {
  return rules.flatMap((rule) => (rule.find?.({ topology }) ?? []).map((one) => riskOf(rule, one)))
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
