import type { V1Pod } from '@kubernetes/client-node'
import { type Cause, type Risk, zonesOfRisk } from '../../../base/model/risk.ts'
import type { Zone } from '../../../base/model/target.ts'
import { listOf } from '../../../base/std/list-of.ts'

/** The pods of the database's namespace and its risks, before a trial. */
export interface Layout {
  readonly pods: readonly V1Pod[]
  readonly risks: readonly Risk[]
}

/**
 * The missing rule to spread pods, as the cause of a failure in a zone into which an earlier trial has
 * moved some. The user's pods were spread at first, so advice to spread them would not help.
 *
 * @param nodes those of the zone
 */
export function movedPodCauses(
  { zone, nodes }: { readonly zone: string; readonly nodes: readonly string[] },
  { first, now }: { readonly first: Layout; readonly now: Layout },
): Cause[] {
  const risk = first.risks.find(({ id }) => id === 'no-zone-spread')
  if (!risk) return []
  const moved = gatheredOn(nodes, first, now)
  if (moved.length === 0) return []
  const reason = `After an earlier trial, Kubernetes started ${listOf(moved)} in ${zone}, beside another pod of the same workload. No rule keeps them in different zones.`
  return [{ id: risk.id, reason, fix: risk.fix }]
}

/** Adds to a new risk which pods have gathered in its zones during a trial, and how to part them. */
export function withMovedPods(
  risk: Risk,
  zones: readonly Zone[],
  before: Layout,
  now: Layout,
): Risk {
  const moved = zones
    .filter(({ name }) => zonesOfRisk(risk)?.includes(name))
    .flatMap(({ nodes }) =>
      gatheredOn(
        nodes.map(({ name }) => name),
        before,
        now,
      ),
    )
  if (moved.length === 0) return risk
  const command = `kubectl -n ${now.pods[0]?.metadata?.namespace} delete pod ${moved.join(' ')}`
  return {
    ...risk,
    reason: `${risk.reason} Kubernetes started ${listOf(moved)} there during the trial.`,
    fix: `Let the scheduler choose again, now that all zones are back: ${command}. ${risk.fix}`,
  }
}

/** The new pods on these nodes that share them with another pod of their workload. */
function gatheredOn(nodes: readonly string[], first: Layout, now: Layout): string[] {
  const inZone = ({ pods }: Layout): Map<string | undefined, V1Pod[]> =>
    Map.groupBy(
      pods.filter(
        ({ metadata, spec }) =>
          !metadata?.deletionTimestamp && nodes.includes(spec?.nodeName ?? ''),
      ),
      ({ metadata }) => metadata?.ownerReferences?.find(({ controller }) => controller)?.uid,
    )
  const before = inZone(first)
  return [...inZone(now)].flatMap(([owner, pods]) => {
    const earlier = before.get(owner) ?? []
    if (owner === undefined || pods.length <= Math.max(1, earlier.length)) return []
    const names = new Set(earlier.map(({ metadata }) => metadata?.name))
    return pods.flatMap(({ metadata }) => (names.has(metadata?.name) ? [] : (metadata?.name ?? [])))
  })
}
