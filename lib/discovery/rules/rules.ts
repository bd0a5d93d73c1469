import { type Risk, bySeverity } from '../../base/model/risk.ts'
import { allSystems } from '../topology/catalog.ts'
import type { DiscoveredDatabase } from '../topology/discover.ts'
import { objectOf } from '../topology/parts.ts'
import type { Rule } from '../topology/rule.ts'
import {
  APPLICATION_DOES_NOT_RECOVER,
  APPLICATION_IN_ONE_ZONE,
  APPLICATION_LOSES_WRITES,
} from './application-rules.ts'
import { AUTOSCALED } from './autoscaler-rules.ts'
import { COMMIT_RULES } from './commit-rules.ts'
import { DEPENDENCY_RULES } from './dependency-rules.ts'
import { FAILOVER_RULES, MAJORITY_IN_ONE_ZONE } from './failover-rules.ts'
import { riskOf } from './findings.ts'
import { allHazards, shownLosses } from './hazards/shown-losses.ts'
import { ON_LOCAL_DISKS } from './local-disk-rules.ts'
import { PLACEMENT_RULES } from './placement-rules.ts'
import { PROBE_NEEDS_OTHERS, RESTARTS_WITHOUT_ZONE } from './probe-rules.ts'
import { RECOVERY_RULES } from './recovery-rules.ts'
import { MEMBER_RULES } from './member-rules.ts'
import { PROXY_KEEPS_CONNECTIONS } from './proxy-rules.ts'
import { SERVICE_KEEPS_LOST_PODS } from './service-rules.ts'
import { TRIAL_RULES } from './trial-rules.ts'
import { WEBHOOK_IN_ONE_ZONE } from './webhook-rules.ts'
import { WRONG_ZONE_NAME } from './zone-name-rules.ts'

/** The rules of `survey`, `plan` and `run`. Among risks of one severity, the first is shown first. */
export function allRules(): Rule[] {
  return [...rulesWith(allSystems().flatMap(({ rules = [] }) => rules)), ...allHazards()]
}

function rulesWith(own: readonly Rule[]): Rule[] {
  return [
    ...COMMIT_RULES,
    ...FAILOVER_RULES,
    ...own,
    MAJORITY_IN_ONE_ZONE,
    ...PLACEMENT_RULES,
    WRONG_ZONE_NAME,
    PROBE_NEEDS_OTHERS,
    RESTARTS_WITHOUT_ZONE,
    ...TRIAL_RULES,
    ...MEMBER_RULES,
    ...RECOVERY_RULES,
    AUTOSCALED,
    ON_LOCAL_DISKS,
    ...DEPENDENCY_RULES,
    SERVICE_KEEPS_LOST_PODS,
    WEBHOOK_IN_ONE_ZONE,
    PROXY_KEEPS_CONNECTIONS,
    APPLICATION_IN_ONE_ZONE,
    APPLICATION_DOES_NOT_RECOVER,
    APPLICATION_LOSES_WRITES,
  ]
}

/** The risks of a database, the worst first, each with the object to change. */
export function risksOf(
  database: DiscoveredDatabase,
  isWanted: (rule: Rule) => boolean = () => true,
): { risk: Risk; object: string }[] {
  // A workload without pods puts nothing at risk.
  const [first, ...others] = database.parts.filter(({ members }) => members.length > 0)
  if (!first) return []
  const subject: DiscoveredDatabase = { ...database, parts: [first, ...others] }
  const { isPlanned } = subject.topology
  const losses = shownLosses(subject)
  const hazards = allHazards().map((hazard): Rule => ({
    ...hazard,
    // A run asks the servers too, and joins both in `findLosses`.
    isSurveyOnly: true,
    find: () =>
      losses.flatMap(({ id, text, ...rest }) =>
        id === hazard.id ? { reason: text, ...rest } : [],
      ),
  }))
  return [...rulesWith(subject.system?.rules ?? []), ...hazards]
    .filter(isWanted)
    .flatMap((rule) =>
      (rule.find?.(subject) ?? []).map((finding) => ({
        risk: riskOf(rule, isPlanned ? { ...finding, zones: [] } : finding),
        object: finding.object ?? objectOf(subject.parts[0]),
      })),
    )
    .toSorted((a, b) => bySeverity(a.risk, b.risk))
}
