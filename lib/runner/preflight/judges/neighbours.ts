import type { V1Pod } from '@kubernetes/client-node'
import { isEvictable } from '../../../faults/drain-zone.ts'
import type { AnyFault } from '../../../faults/fault.ts'
import { faultNamed } from '../../../faults/index.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import type { Zone } from '../../../base/model/target.ts'
import { firstFew } from '../../../base/std/list-of.ts'
import type { Consent } from '../consent.ts'
import type { ClusterFacts, Request } from '../facts.ts'
import { EDIT_CONSENT } from '../../../base/model/safety-rules.ts'
import { plural } from './scope.ts'
import type { Refusal } from '../../../base/model/refusal.ts'

interface NeighbourFacts extends Pick<ClusterFacts, 'pods' | 'target' | 'existing'> {
  /** Absent before the run has begun. */
  readonly startedAtEpochMs?: number | undefined
}

/** Number of pods that are named for each namespace. */
const NAMED = 3

/** Whether a fault takes down other people's pods on the nodes that it hits. */
export const hitsOthers = ({ reach, sparesOthers }: AnyFault): boolean =>
  reach !== 'pods' && !sparesOthers

/**
 * Lists other people's pods on the nodes in scope, because the person who consents to a fault must
 * know of them.
 */
export function judgeNeighbours(
  { faults }: Pick<Request, 'faults'>,
  facts: NeighbourFacts,
  zones: readonly Zone[],
  { namespaces: allowed }: Pick<Consent, 'namespaces'>,
): Refusal[] {
  const harmful = faults.map((name) => faultNamed(name)).filter((fault) => hitsOthers(fault))
  if (harmful.length === 0 || allowed.includes('*')) return []
  const hit = neighboursOf(facts, zones, allowed)
  if (hit.length === 0) return []
  const byNamespace = [...Map.groupBy(hit, ({ metadata }) => metadata?.namespace ?? '?')]
  const names = byNamespace.map(([namespace]) => namespace)
  return [
    {
      check: 'neighbours',
      text: `The ${plural('fault', harmful)} ${harmful.map(({ name }) => name).join(', ')} would take down pods of the ${plural('namespace', names)} ${byNamespace.map(([namespace, there]) => `${namespace} (${told(there)})`).join(', ')}, which the consent does not name.`,
      todo: `Use nodes of your own. Or, if their owners agree, add ${names.join(', ')} to "namespaces": ${EDIT_CONSENT}`,
    },
  ]
}

/** Other people's pods on these nodes, except those of the allowed namespaces. */
export function neighboursOf(
  { pods, target, existing = [], startedAtEpochMs = Infinity }: NeighbourFacts,
  zones: readonly Zone[],
  allowed: readonly string[],
): V1Pod[] {
  const nodes = new Set(zones.flatMap((zone) => zone.nodes.map(({ name }) => name)))
  // A consent to a database doesn't cover the applications beside it.
  const isShared = existing.some(({ database }) => database.pods.namespace === target.namespace)
  const known = new Set(['kube-system', ...allowed])
  // An operator may not pass the run's label on to its pods.
  const isOfRun = ({ metadata }: V1Pod): boolean =>
    metadata?.labels?.[RUN_LABEL] !== undefined ||
    (!isShared &&
      metadata?.namespace === target.namespace &&
      (metadata.creationTimestamp?.getTime() ?? 0) >= startedAtEpochMs)
  const tested = new Set(existing.flatMap((one) => one.pods.map(({ metadata }) => metadata?.uid)))
  return pods.filter(
    (pod) =>
      isEvictable(pod) &&
      !tested.has(pod.metadata?.uid) &&
      nodes.has(pod.spec?.nodeName ?? '') &&
      !known.has(pod.metadata?.namespace ?? '') &&
      !isOfRun(pod),
  )
}

function told(pods: readonly V1Pod[]): string {
  const names = pods.map(({ metadata }) => metadata?.name ?? '?')
  return firstFew(names, NAMED)
}
