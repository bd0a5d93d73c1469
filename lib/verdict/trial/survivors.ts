/** What the loss of a zone did to the pods in the other zones, as causes and risks. */
import type { Cause } from '../../base/model/risk.ts'
import type { Displacement, Restart } from '../../base/model/zone-trial.ts'
import { causeOf } from '../../discovery/rules/findings.ts'
import { RESTARTS_WITHOUT_ZONE } from '../../discovery/rules/probe-rules.ts'
import { DISPLACED_WITHOUT_ZONE } from '../../discovery/rules/trial-rules.ts'
import { listOf } from '../../base/std/list-of.ts'

/** The restarts in the other zones as the cause of an outage; none without a restart. */
export function restartCauses(zone: string, restarts: readonly Restart[]): Cause[] {
  const first = restarts.find((one) => endOf(one) !== 'other') ?? restarts[0]
  if (!first) return []
  const { pod, container, isAfterHeal } = first
  const alike = restarts.filter(
    (one) =>
      one.container === container && endOf(one) === endOf(first) && one.isAfterHeal === isAfterHeal,
  )
  const pods = listOf(alike.map((one) => one.pod))
  const when = isAfterHeal ? `When ${zone} came back` : `Without ${zone}`
  const advice = {
    memory: {
      reason: `${when}, container ${container} ran out of memory in ${pods}, and was killed.`,
      fix: 'Raise its memory limit, or make its caches smaller. A survivor needs memory for the whole load, and for the server that catches up.',
    },
    probe: {
      reason: `${when}, the liveness probe of container ${container} failed in ${pods}, and the kubelet restarted it.`,
      fix: 'Let that probe ask only whether its own process answers, and not about other members.',
    },
    other: {
      reason: `${when}, container ${container} ended and restarted in ${pods}.`,
      fix: `Its log may say why: kubectl logs --previous ${pod} --container ${container}`,
    },
  }
  return [causeOf(RESTARTS_WITHOUT_ZONE, advice[endOf(first)])]
}

function endOf({ isOutOfMemory, byProbe }: Restart): 'memory' | 'probe' | 'other' {
  if (isOutOfMemory) return 'memory'
  return byProbe ? 'probe' : 'other'
}

const DISPLACED = {
  preemption: {
    how: 'was preempted to make room for a pod with a higher priority',
    fix: 'Give the database a priorityClassName that is at least as high as that of its neighbours, or keep room for their pods in each zone.',
  },
  eviction: {
    how: 'was evicted from its node',
    fix: 'Let the requests of the database cover what it uses, and give it a PodDisruptionBudget.',
  },
  other: {
    how: 'was deleted, and no Ready pod took its place',
    fix: 'Find out what deleted it. A StatefulSet needs podManagementPolicy: Parallel to replace a pod while another is away.',
  },
} as const

/** An operator may replace a pod as part of a failover, so that alone is no cause. */
export function displacementCauses(zone: string, displaced: readonly Displacement[]): Cause[] {
  return displaced
    .filter(({ by, isReplaced }) => by !== undefined || !isReplaced)
    .map(({ pod, by }) => {
      const { how, fix } = DISPLACED[by ?? 'other']
      return causeOf(DISPLACED_WITHOUT_ZONE, { reason: `Without ${zone}, ${pod} ${how}.`, fix })
    })
}
