import type { V1Pod } from '@kubernetes/client-node'
import { isEvictable } from '../../../faults/drain-zone.ts'
import type { AnyFault } from '../../../faults/fault.ts'
import type { ExistingDatabase } from '../../../base/model/existing-database.ts'
import { isOperatorPod } from '../../../base/model/operator-label.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { CONSENT, EDIT_CONSENT } from '../../../base/model/safety-rules.ts'
import type { TargetDescription } from '../../../base/model/target.ts'
import { allOperatorObjects } from '../../../cluster/manifests/operator-objects.ts'
import { firstFew } from '../../../base/std/list-of.ts'
import { type ConsentData, judgeLists, namesIn } from '../consent-lists.ts'
import { shellWord } from '../../../base/std/shell-word.ts'

export interface EvictionFacts {
  readonly target: Pick<TargetDescription, 'kind' | 'namespace'>
  /** Those of all namespaces. */
  readonly pods: readonly V1Pod[]
  readonly existing: readonly Pick<ExistingDatabase, 'pods'>[]
  /** Undefined if the cluster has none. */
  readonly consent: ConsentData | undefined
  /** Absent before the run has begun. */
  readonly startedAtEpochMs?: number | undefined
}

/** The pods on these nodes that aren't the run's, and whose eviction the consent doesn't allow. */
export function protectedPods(facts: EvictionFacts, nodes: readonly string[]): V1Pod[] {
  return facts.pods.filter(
    (pod) =>
      nodes.includes(pod.spec?.nodeName ?? '') && isEvictable(pod) && isProtected(pod, facts),
  )
}

type Ownership = Omit<EvictionFacts, 'pods'>

/** Whether a pod's eviction needs an entry that the consent lacks. */
export function isProtected(pod: V1Pod, facts: Ownership): boolean {
  const { consent = {} } = facts
  const allowed = judgeLists(consent) ? [] : namesIn(consent, 'evictions')
  const isAllowed = allowed.includes('*') || allowed.includes(pod.metadata?.namespace ?? '')
  return !isAllowed && needsConsent(pod, facts)
}

function needsConsent(pod: V1Pod, facts: Ownership): boolean {
  if (isOfRun(pod, facts)) return false
  if (isBesideExisting(pod, facts)) return true
  const { namespace } = pod.metadata ?? {}
  const isOfLab = allOperatorObjects().some(({ labNamespace = '' }) => labNamespace === namespace)
  if (facts.target.kind === 'lab' && (isOfLab || isOperatorPod(pod))) return false
  return namespace !== 'kube-system'
}

/**
 * Whether the pod is the run's to evict. An eviction can't be undone, so beside a running database
 * this is stricter than `neighboursOf`, which takes the label of any run as enough for downtime.
 */
export function isOfRun(pod: V1Pod, facts: Ownership): boolean {
  const { target, startedAtEpochMs = Infinity } = facts
  const { namespace, labels, creationTimestamp } = pod.metadata ?? {}
  const isNew = (creationTimestamp?.getTime() ?? 0) >= startedAtEpochMs
  const isLabelled = labels?.[RUN_LABEL] !== undefined
  // A database that an earlier run has kept still has that run's label.
  if (isBesideExisting(pod, facts)) return isLabelled && isNew
  // An operator may not pass the run's label on to its pods.
  return isLabelled || (namespace === target.namespace && isNew)
}

function isBesideExisting({ metadata }: V1Pod, { existing }: Ownership): boolean {
  return existing.some(({ pods }) => pods.namespace === metadata?.namespace)
}

/** Why a fault that evicts pods at once must not hit these nodes; undefined if it may. */
export function whyEvicts(
  { evicts }: Pick<AnyFault, 'evicts'>,
  facts: EvictionFacts,
  nodes: readonly string[],
): string | undefined {
  const pods = protectedPods(facts, nodes).filter(
    (pod) => evicts === 'all' || (evicts === 'database' && isBesideExisting(pod, facts)),
  )
  if (pods.length === 0) return undefined
  return `pods of ${namespacesOf(pods).join(', ')} would be evicted, which "evictions" in the consent does not allow`
}

export function howToAllow(pods: readonly V1Pod[], consent: ConsentData | undefined): string {
  const entries = namespacesOf(pods).join(',')
  const command = consent
    ? EDIT_CONSENT
    : `kubectl create namespace ${CONSENT.namespace}; kubectl -n ${CONSENT.namespace} create configmap ${CONSENT.name} --from-literal=evictions=${shellWord(entries)}`
  return `Evictions can't be undone. To allow them, add ${entries} to "evictions" in the consent: ${command}`
}

export function podNames(pods: readonly V1Pod[]): string {
  const names = pods.map(({ metadata }) => `${metadata?.namespace}/${metadata?.name}`)
  return firstFew(names, 3)
}

export function namespacesOf(pods: readonly V1Pod[]): string[] {
  return [...new Set(pods.flatMap(({ metadata }) => metadata?.namespace ?? []))].toSorted()
}
