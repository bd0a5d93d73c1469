import type { V1Pod } from '@kubernetes/client-node'
import type { Refusal } from '../../../base/model/refusal.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { lostNodeToleranceMs } from '../../../cluster/scheduling/taints.ts'
import { howToAllow, namespacesOf, podNames, protectedPods } from './evictions.ts'
import { repairOf } from './node-repair.ts'
import type { OutageFacts } from './outage-facts.ts'

/** Kubernetes' default. A run postpones earlier evictions, or else no failover would have its time. */
export const USUAL_TOLERANCE_MS = 300_000
/** An eviction that comes sooner can't be postponed reliably. */
const LEAST_TOLERANCE_MS = 15_000
/** The time for a node to return. It also has the time that Kubernetes took to notice its loss. */
const RETURN_MS = 60_000
/** The time that a trial needs after its hold, until the clients have reported. */
const DECISION_MS = 30_000

/** For how long nodes may be away. */
export interface OutageLimit {
  /** From the injection to the start of the heal. */
  readonly ms: number
  /** Completes "because …". */
  readonly why: string
  /** How to lift the limit, if there is a way. */
  readonly todo?: string
}

/** The limit that comes first; undefined if these nodes may be away for any time. */
export function outageLimit(facts: OutageFacts, nodes: readonly string[]): OutageLimit | undefined {
  const limits: OutageLimit[] = facts.nodes
    .filter(({ metadata }) => nodes.includes(metadata?.name ?? ''))
    .flatMap((node) => repairOf(node, facts.target.repairedGroups) ?? [])
    .map(({ afterMs, why }) => ({ ms: afterMs - RETURN_MS, why }))
  const pods = evictedBefore(Infinity, facts, nodes)
  if (pods.length > 0) {
    const firstMs = Math.min(...pods.map((pod) => lostNodeToleranceMs(pod)))
    limits.push({
      ms: Math.max(firstMs, USUAL_TOLERANCE_MS) - RETURN_MS,
      why: `the consent does not allow evictions in ${namespacesOf(pods).join(', ')}`,
      todo: howToAllow(pods, facts.consent),
    })
  }
  return limits.toSorted((a, b) => a.ms - b.ms)[0]
}

export function longestHoldMs(limit: OutageLimit | undefined): number {
  return limit ? limit.ms - DECISION_MS : Infinity
}

/** @param lead the words before the time: `The fault ended after` */
export function limitInWords(lead: string, { ms, why, todo }: OutageLimit): string {
  return `${lead} ${formatDuration(ms)}, because ${why}.${todo === undefined ? '' : ` ${todo}`}`
}

/** The protected pods whose tolerations are so short that the run must postpone their eviction. */
export function postponedPods(facts: OutageFacts, nodes: readonly string[]): V1Pod[] {
  return evictedBefore(USUAL_TOLERANCE_MS, facts, nodes)
}

export function postponedInWords(pods: readonly V1Pod[]): string[] {
  if (pods.length === 0) return []
  return [
    `Pods of ${namespacesOf(pods).join(', ')} tolerate a lost node for less than 5 minutes. The run keeps Kubernetes from evicting any pod of their nodes, which a real outage would not do.`,
  ]
}

/** Refuses nodes whose loss would evict a protected pod before the run could prevent it. */
export function judgeTolerations(facts: OutageFacts, nodes: readonly string[]): Refusal[] {
  const pods = evictedBefore(LEAST_TOLERANCE_MS, facts, nodes)
  if (pods.length === 0) return []
  return [
    {
      check: 'evictions',
      text: `Even a short outage would evict ${podNames(pods)}, whose tolerationSeconds are below ${LEAST_TOLERANCE_MS / 1000}.`,
      todo: howToAllow(pods, facts.consent),
    },
  ]
}

function evictedBefore(ms: number, facts: OutageFacts, nodes: readonly string[]): V1Pod[] {
  return protectedPods(facts, nodes).filter((pod) => lostNodeToleranceMs(pod) < ms)
}
