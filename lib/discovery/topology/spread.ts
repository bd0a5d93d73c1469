import type { V1PodAffinityTerm, V1TopologySpreadConstraint } from '@kubernetes/client-node'
import { claimsOf } from '../../cluster/kube/pod-state.ts'
import { isZoneKey } from '../../cluster/kube/volume-affinity.ts'
import { isInItsNamespaces } from '../../cluster/scheduling/pod-neighbours.ts'
import { isPinned } from './allowed-zones.ts'
import { cached } from './node-index.ts'
import type { Member, Part } from './parts.ts'
import { type PodRule, type Scope, isIn, scopeOf } from './rule-scope.ts'

/** The spread constraints that a pod must keep to for zones. */
export function zoneConstraints({ template }: Member): V1TopologySpreadConstraint[] {
  return (template.spec?.topologySpreadConstraints ?? []).filter(
    ({ topologyKey, whenUnsatisfiable }) =>
      isZoneKey(topologyKey) && whenUnsatisfiable === 'DoNotSchedule',
  )
}

function zoneAntiAffinity({ template, pod }: Member): V1PodAffinityTerm[] {
  const terms =
    template.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  return terms.filter(
    (term) => isZoneKey(term.topologyKey) && (!pod || isInItsNamespaces(pod, pod, term)),
  )
}

/** Whether a pod's anti-affinity keeps the other pods of its workload out of its zone. */
export function isOnePerZone(member: Member): boolean {
  return zoneAntiAffinity(member).some((rule) => isIn(scopeOf(member, rule), member))
}

/** Whether a required rule spreads all these pods evenly over the zones that they may use. */
export function hasZoneRule(members: readonly Member[]): boolean {
  const [first] = members
  if (first === undefined) return false
  const rules = [
    ...zoneConstraints(first).filter(({ maxSkew }) => maxSkew === 1),
    ...zoneAntiAffinity(first),
  ]
  return rules
    .map((rule) => scopeOf(first, rule))
    .some((scope) => members.every((one) => isIn(scope, one)))
}

/** A claim whose volume is not known yet counts as a disk in one zone. */
export function hasZonalVolume({ pod, volumes, volumeZones }: Member): boolean {
  return volumeZones !== undefined || (pod !== undefined && claimsOf(pod).length > volumes.length)
}

/** Whether only constraints spread a pod, and nodes in fewer zones than these satisfy them. */
export function settlesForFewer(member: Member, zones: number): boolean {
  const constraints = zoneConstraints(member)
  if (constraints.length === 0 || member.tiedTo !== null || isOnePerZone(member)) return false
  return constraints.every(({ minDomains = 1 }) => minDomains < zones)
}

/** The workloads whose pods a spread constraint of this one counts too. */
export function countedWith({ members: [own] }: Part, others: readonly Part[]): Part[] {
  if (own === undefined) return []
  return zoneConstraints(own).flatMap((rule) => {
    const scope = scopeOf(own, rule)
    return others.filter(({ members: [other] }) => other && other !== own && isIn(scope, other))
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
  const isOwn = (scope: Scope): boolean =>
    cached(sums, JSON.stringify(scope), () => {
      const more = others.filter((one) => isIn(scope, one)).length
      return more === 0 || members.length + more <= 3
    })
  return members.every(
    (member) =>
      member.tiedTo !== null ||
      isPinned(member.template) ||
      [
        ...zoneConstraints(member)
          .filter((rule) => rule.maxSkew <= maxSkew)
          .map((rule) => scopeOf(member, rule))
          .filter(isOwn),
        ...zoneAntiAffinity(member).map((rule) => scopeOf(member, rule)),
      ].some((scope) =>
        cached(answers, JSON.stringify(scope), () => members.every((other) => isIn(scope, other))),
      ),
  )
}

/** The rule that keeps a pod out of all the zones that are left; undefined if none does. */
export function spreadObstacle(
  lost: Member,
  members: readonly Member[],
  left: readonly string[],
): string | undefined {
  const fewest = (rule: PodRule): number => {
    const scope = scopeOf(lost, rule)
    const counted = members.filter((one) => isIn(scope, one))
    return Math.min(...left.map((zone) => counted.filter((one) => one.zone === zone).length))
  }
  if (zoneAntiAffinity(lost).some((rule) => fewest(rule) > 0))
    return 'its anti-affinity allows one pod in each zone'
  for (const constraint of zoneConstraints(lost)) {
    const { maxSkew, minDomains = 1, nodeTaintsPolicy } = constraint
    if (fewest(constraint) < maxSkew) continue
    if (minDomains > left.length) return `minDomains asks for ${minDomains} zones`
    if (nodeTaintsPolicy !== 'Honor')
      return 'its spread constraint counts the dead nodes until they are deleted'
  }
  return undefined
}
