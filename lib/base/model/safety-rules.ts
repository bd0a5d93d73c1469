import type { FaultName } from './scenario.ts'

/** Patterns that mark something as production. */
export interface ProductionPatterns {
  /** Keys of the tags and labels to look at, in upper or lower case: `environment`. */
  readonly keys: readonly string[]
  /** Regular expression for their values, in upper or lower case: `^prod`. */
  readonly values: string
  /**
   * Regular expression for names of clusters, contexts, node groups and namespaces; ignores case.
   */
  readonly names: string
}

/** A user's limits for a run on a shared target. They can only narrow the cluster's consent. */
export interface SafetyRules {
  /** Node groups in scope; absent: those that the consent names. */
  readonly nodeGroups?: readonly string[]
  /** Absent: those that the consent names. */
  readonly faults?: readonly FaultName[]
  /** How many nodes one fault may hit at once. */
  readonly maxBlastRadius: number
  readonly production: ProductionPatterns
  /**
   * Properties that the target must have, if the settings name them. Any other target is refused.
   */
  readonly expected: {
    readonly context?: string
    readonly cluster?: string
    readonly region?: string
    readonly account?: string
  }
}

/** The rules if the settings say nothing else. */
export const DEFAULT_RULES: SafetyRules = {
  maxBlastRadius: 10,
  production: {
    keys: ['environment', 'env', 'stage'],
    values: '^prod',
    names: '(^|[-_./])prod(uction)?([-_./]|$)',
  },
  expected: {},
}

/** The ConfigMap with which a cluster's owners allow faults. */
export const CONSENT = { namespace: 'zonefall', name: 'consent' } as const

/** The user of a run may not change the consent. */
export const EDIT_CONSENT =
  'kubectl --context ADMIN_CONTEXT -n zonefall edit configmap consent (as an administrator)'
