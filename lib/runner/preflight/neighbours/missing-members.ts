/** A database that is short of one member must not lose a second one, in another zone. */
import type { Refusal } from '../../../base/model/refusal.ts'
import { budgetMs } from '../../../base/std/budgets.ts'
import { firstFew } from '../../../base/std/list-of.ts'
import type { ConsentData } from '../consent-lists.ts'
import { acceptedLossesIn, howToAccept } from '../judges/losses.ts'
import type { Neighbour, NeighbourPod } from './neighbour.ts'
import { isSteady } from './readiness.ts'
import { replicaGroups } from './replica-groups.ts'

/** The loss in the consent that lets a run take a zone anyway. */
const SECOND_MEMBER = 'second-member'

export interface MissingMember extends Refusal {
  /** `NAMESPACE/NAME` */
  readonly name: string
  /** Whether it has been away for so long that it isn't worth a wait. */
  readonly isLasting: boolean
}

/** The nodes that a fault takes at once. */
export interface Hit {
  readonly zones: readonly string[]
  readonly nodes: readonly string[]
}

/**
 * The replicated neighbours that would lose a Ready member to one of these faults, while they lack
 * one in another zone.
 *
 * @param consent undefined if the cluster has none
 */
export function missingMembers(
  neighbours: readonly Neighbour[],
  hits: readonly Hit[],
  consent: ConsentData | undefined,
  nowEpochMs: number,
): MissingMember[] {
  return replicaGroups(neighbours).flatMap((group) => {
    const serving = group.flatMap(({ pods }) => pods).filter(({ isReady }) => isReady)
    const harmful = hits.filter(({ nodes }) =>
      serving.some(({ node = '' }) => nodes.includes(node)),
    )
    if (harmful.length === 0) return []
    return group.flatMap(({ kind, name, pods, replicas = 0 }): MissingMember[] => {
      const away = pods.filter(
        (pod) =>
          !isSteady(pod, nowEpochMs) &&
          harmful.some(({ zones }) => !zones.includes(pod.zone ?? '')),
      )
      const unmade = Math.max(0, replicas - pods.length)
      // A surplus pod that is on its way out is no missing member.
      const isWhole =
        replicas > 0 && pods.filter((pod) => isSteady(pod, nowEpochMs)).length >= replicas
      if (isWhole || away.length + unmade === 0) return []
      if (acceptedLossesIn(consent, name).includes(SECOND_MEMBER)) return []
      const problems = [
        ...away.map((pod) => `${pod.name}${pod.zone ? ` in ${pod.zone}` : ''} is not Ready`),
        ...(unmade > 0 ? [`only ${pods.length} of its ${replicas} pods exist`] : []),
      ]
      return [
        {
          check: 'neighbours',
          name,
          text: `The ${kind} ${name} on the same nodes already lacks a member: ${firstFew(problems, 3)}. The loss of another zone could take its majority away.`,
          todo: `Repair it first. ${howToAccept([`${name}:${SECOND_MEMBER}`], consent)}`,
          isLasting: away.some((pod) => nowEpochMs - awaySinceEpochMs(pod) > budgetMs('podReady')),
        },
      ]
    })
  })
}

function awaySinceEpochMs({ pod: { metadata, status } }: NeighbourPod): number {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready')
  if (ready?.status === 'True') return Infinity
  return (ready?.lastTransitionTime ?? metadata?.creationTimestamp)?.getTime() ?? Infinity
}
