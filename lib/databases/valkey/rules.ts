import type { Rule } from '../../discovery/topology/rule.ts'

export const WAIT_IS_NO_GUARANTEE: Rule = {
  id: 'wait-is-no-guarantee',
  severity: 'low',
  isRunOnly: true,
  summary:
    "Clients wait for a replica in another zone, but Valkey's failover may still lose a write.",
}
