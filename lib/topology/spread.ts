import type {
  V1LabelSelector,
  V1PodAffinityTerm,
  V1TopologySpreadConstraint,
} from '@kubernetes/client-node'
import { selects } from '../scheduling/pod-neighbours.ts'
import { isZoneKey } from '../kube/volume-affinity.ts'
import { isPinned } from './allowed-zones.ts'
import { cached } from './node-index.ts'
import type { Member, Part } from './parts.ts'
import { labelsOf } from './settings.ts'

function zoneConstraints({ template }: Member): V1TopologySpreadConstraint[] {
  return (template.spec?.topologySpreadConstraints ?? []).filter(
    ({ topologyKey, whenUnsatisfiable }) =>
      isZoneKey(topologyKey) && whenUnsatisfiable === 'DoNotSchedule',
  )
}

function zoneAntiAffinity({ template }: Member): V1PodAffinityTerm[] {
  const terms =
    template.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  return terms.filter(({ topologyKey }) => isZoneKey(topologyKey))
}

/** Whether a pod's anti-affinity keeps the other pods of its workload out of its zone. */
export function isOnePerZone(member: Member): boolean {
  return zoneAntiAffinity(member).some(({ labelSelector }) =>
    selects(labelSelector, labelsOf(member)),
  )
}

/** Whether a required rule spreads all these pods evenly over the zones that they may use. */
export function hasZoneRule(members: readonly Member[]): boolean {
  const [first] = members
  if (first === undefined) return false
  const rules = [
    ...zoneConstraints(first).filter(({ maxSkew }) => maxSkew === 1),
    ...zoneAntiAffinity(first),
  ]
  return rules.some(({ labelSelector }) =>
    members.every((one) => selects(labelSelector, labelsOf(one))),
  )
}

/** The workloads whose pods a spread constraint of this one counts too. */
export function countedWith({ members: [own] }: Part, others: readonly Part[]): Part[] {
  if (own === undefined) return []
  const labels = labelsOf(own)
  return zoneConstraints(own).flatMap(({ labelSelector, matchLabelKeys = [] }) => {
    // Each workload has a hash of its own, but planned pods don't show it.
    if (matchLabelKeys.some((key) => key.endsWith('-hash'))) return []
    const keys = matchLabelKeys.filter((key) => labels[key] !== undefined)
    return others.filter(({ members: [other] }) => {
      const theirs = other && other !== own ? labelsOf(other) : undefined
      return (
        theirs && selects(labelSelector, theirs) && keys.every((key) => theirs[key] === labels[key])
      )
    })
  })
}

/**
 * Whether required rules keep these pods in different zones.
 *
 * @param maxSkew the most by which two zones may differ
 * @param near pods that a constraint may count, too. Then the sum can be even while these pods aren't
 */
export function isKeptApart(
  members: readonly Member[],
  maxSkew = 1,
  near: readonly Member[] = [],
): boolean {
  const answers = new Map<string, boolean>()
  const own = new Set(members)
  const others = near.filter((one) => !own.has(one))
  const sums = new Map<string, boolean>()
  const isOwn = ({ labelSelector }: V1TopologySpreadConstraint): boolean =>
    cached(sums, JSON.stringify(labelSelector), () => {
      const more = others.filter((one) => selects(labelSelector, labelsOf(one))).length
      return more === 0 || members.length + more <= 3
    })
  return members.every(
    (member) =>
      member.tiedTo !== null ||
      isPinned(member.template) ||
      [
        ...zoneConstraints(member).filter((one) => one.maxSkew <= maxSkew && isOwn(one)),
        ...zoneAntiAffinity(member),
      ].some(({ labelSelector }) =>
        cached(answers, JSON.stringify(labelSelector), () =>
          members.every((other) => selects(labelSelector, labelsOf(other))),
        ),
      ),
  )
}

/** The rule that keeps a pod out of all the zones that are left; undefined if none does. */
export function spreadObstacle(
  lost: Member,
  members: readonly Member[],
  left: readonly string[],
): string | undefined {
  const fewest = (selector: V1LabelSelector | undefined): number =>
    Math.min(
      ...left.map(
        (zone) =>
          members.filter((one) => one.zone === zone && selects(selector, labelsOf(one))).length,
      ),
    )
  if (zoneAntiAffinity(lost).some(({ labelSelector }) => fewest(labelSelector) > 0))
    return 'its anti-affinity allows one pod in each zone'
  for (const { labelSelector, maxSkew, minDomains = 1, nodeTaintsPolicy } of zoneConstraints(
    lost,
  )) {
    if (fewest(labelSelector) < maxSkew) continue
    if (minDomains > left.length) return `minDomains asks for ${minDomains} zones`
    if (nodeTaintsPolicy !== 'Honor')
      return 'its spread constraint counts the dead nodes until they are deleted'
  }
  return undefined
}
