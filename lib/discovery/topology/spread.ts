import type { V1TopologySpreadConstraint } from '@kubernetes/client-node'
import { listAt, textAt } from '../../base/std/fields.ts'
import { claimsOf } from '../../cluster/kube/pod-state.ts'
import { isZoneOrIdKey } from '../../cluster/kube/volume-affinity.ts'
import { countAllowedZones } from './allowed-zones.ts'
import { haveOwnPools } from './assumed-pools.ts'
import { antiAffinityOf } from './batches.ts'
import type { Member, Part } from './parts.ts'
import { identityOf } from './planned-pods.ts'
import { type Scope, isIn, scopeOfConstraint } from './rule-scope.ts'
import { labelsOf } from './settings.ts'

/** The spread constraints that a pod must keep to for zones. */
export function zoneConstraints({ template }: Member): V1TopologySpreadConstraint[] {
  return (template.spec?.topologySpreadConstraints ?? []).filter(
    ({ topologyKey, whenUnsatisfiable }) =>
      isZoneOrIdKey(topologyKey) && whenUnsatisfiable === 'DoNotSchedule',
  )
}

/** Whether a pod has a rule for zones, but only one that the scheduler may break. */
export function onlyPrefersZones(member: Member): boolean {
  const { spec } = member.template
  const keys = [
    ...(spec?.topologySpreadConstraints ?? []).map(({ topologyKey }) => topologyKey),
    ...listAt(
      spec,
      'affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution',
    ).flatMap((term) => textAt(term, 'podAffinityTerm.topologyKey') ?? []),
  ]
  return (
    zoneConstraints(member).length + zoneAntiAffinity(member).length === 0 &&
    keys.some(isZoneOrIdKey)
  )
}

/** The pods with which a pod surely can't share a zone. */
function zoneAntiAffinity(member: Member): Scope[] {
  return antiAffinityOf(member, false).flatMap(({ scope, isRegion }) => (isRegion ? [] : scope))
}

/** Whether a pod's anti-affinity keeps the other pods of its workload out of its zone. */
export function isOnePerZone(member: Member): boolean {
  const labels = { ...labelsOf(member), ...identityOf(member.owner, 'another pod', -1) }
  const sibling = { ...member, template: { metadata: { labels } } }
  return zoneAntiAffinity(member).some((scope) => isIn(scope, sibling))
}

/**
 * Whether each of these pods has a required rule that spreads all of them evenly over the zones that they may use.
 *
 * @param others pods that a constraint must not count
 */
export function hasZoneRule(members: readonly Member[], others: readonly Member[] = []): boolean {
  const seesAll = !haveOwnPools(members.map(({ template }) => template))
  const samples = new Map(members.map((member) => [member.owner.name, member]))
  const isEven = ({
    maxSkew,
    minDomains = 1,
    nodeAffinityPolicy,
    nodeTaintsPolicy,
  }: V1TopologySpreadConstraint): boolean =>
    maxSkew === 1 &&
    minDomains <= 3 &&
    (seesAll || nodeAffinityPolicy === 'Ignore') &&
    (samples.size === 1 || nodeTaintsPolicy !== 'Honor')
  const spreadsAll = (member: Member): boolean =>
    [
      ...zoneConstraints(member)
        .filter(isEven)
        .map((constraint) => scopeOfConstraint(member, constraint))
        .filter((scope) => !others.some((one) => isIn(scope, one))),
      ...zoneAntiAffinity(member),
    ].some((scope) => members.every((one) => isIn(scope, one)))
  return members.length > 0 && [...samples.values()].every(spreadsAll)
}

/** Whether a pod can start only beside certain other pods. */
export function followsOtherPods({ template }: Member): boolean {
  const { podAffinity } = template.spec?.affinity ?? {}
  return (podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).length > 0
}

/** A claim whose volume is not known yet counts as a disk in one zone. */
export function hasZonalVolume({ pod, volumes, volumeZones }: Member): boolean {
  return volumeZones !== undefined || (pod !== undefined && claimsOf(pod).length > volumes.length)
}

/**
 * The `minDomains` that a pod lacks. Undefined unless only constraints spread it, and nodes in fewer zones satisfy them.
 *
 * @param used the number of zones that its database has
 */
export function missingMinDomains(member: Member, used: number): number | undefined {
  const constraints = zoneConstraints(member).filter((one) =>
    isIn(scopeOfConstraint(member, one), member),
  )
  if (constraints.length === 0 || member.tiedTo !== null || isOnePerZone(member)) return undefined
  const zones = Math.min(3, used, countAllowedZones(member.template))
  return constraints.every(({ minDomains = 1 }) => minDomains < zones) ? zones : undefined
}

/** The workloads whose pods a spread constraint of this one counts too. */
export function countedWith({ members: [own] }: Part, others: readonly Part[]): Part[] {
  if (own === undefined) return []
  return zoneConstraints(own).flatMap((rule) => {
    const scope = scopeOfConstraint(own, rule)
    return others.filter(({ members: [other] }) => other && other !== own && isIn(scope, other))
  })
}

/** The rule that keeps a pod out of all the zones that are left; undefined if none does. */
export function spreadObstacle(
  lost: Member,
  members: readonly Member[],
  left: readonly string[],
): string | undefined {
  const fewest = (scope: Scope): number => {
    const counted = members.filter((one) => isIn(scope, one))
    return Math.min(...left.map((zone) => counted.filter((one) => one.zone === zone).length))
  }
  if (zoneAntiAffinity(lost).some((scope) => fewest(scope) > 0))
    return 'its anti-affinity allows one pod in each zone'
  for (const constraint of zoneConstraints(lost)) {
    const { maxSkew, minDomains = 1, nodeTaintsPolicy } = constraint
    if (fewest(scopeOfConstraint(lost, constraint)) < maxSkew) continue
    if (minDomains > left.length) return `minDomains asks for ${minDomains} zones`
    if (nodeTaintsPolicy !== 'Honor')
      return 'its spread constraint counts the dead nodes until they are deleted'
  }
  return undefined
}
