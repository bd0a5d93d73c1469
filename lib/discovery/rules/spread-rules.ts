/** Rules about where the scheduler may put a database's pods, wherever they are now. */
import { REGION_LABEL, ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { zonesOf } from '../../base/model/topology.ts'
import { firstFew } from '../../base/std/list-of.ts'
import { claimsOf } from '../../cluster/kube/pod-state.ts'
import {
  allowsZone,
  assumedZones,
  filledUp,
  namedZones,
  openExclusions,
  worstZones,
} from '../topology/allowed-zones.ts'
import { groupsOf, ownersOf, spreadFix } from '../topology/fixes.ts'
import { type Answer, canGather, canStayPending, neighboursOf } from '../topology/gathering.ts'
import type { Member } from '../topology/parts.ts'
import { scopeOfConstraint } from '../topology/rule-scope.ts'
import type { Finding, Rule, Subject } from '../topology/rule.ts'
import {
  countedWith,
  followsOtherPods,
  hasZonalVolume,
  missingMinDomains,
  onlyPrefersZones,
  zoneConstraints,
} from '../topology/spread.ts'
import { zonesThatBreakQuorum } from './failover-rules.ts'

const MOST_NAMES = 3

type Group = readonly Member[]

export const SPREAD_RULES: readonly Rule[] = [
  {
    id: 'no-zone-spread',
    needsOnlyPlaces: true,
    severity: 'medium',
    summary:
      'The required rules let the scheduler put too many of the pods into one zone. Low in the survey of a cluster, where they are placed already.',
    find(subject) {
      const loose = looseGroups(subject, 'yes')
      if (loose.length === 0) return []
      const severity = subject.isRedeployed ? 'medium' : 'low'
      return [{ severity, reason: whyLoose(subject), fix: fixFor(subject, loose) }]
    },
  },
  {
    id: 'unclear-placement',
    needsOnlyPlaces: true,
    severity: 'low',
    isDoubt: true,
    isSurveyOnly: true,
    summary:
      'In manifests, the rules or a StorageClass with Immediate binding can leave a pod Pending, or its zone depends on other pods, on the ids of the zones, on the labels of a namespace, or on which zones are left by a `NotIn`.',
    find: findUnclearPlacement,
  },
  {
    id: 'no-min-domains',
    severity: 'low',
    isSurveyOnly: true,
    summary:
      'In manifests, pods with zonal volumes are spread without `minDomains`. The scheduler then counts only the zones that have nodes.',
    find(subject) {
      const { name, members, isRedeployed } = subject
      if (!isRedeployed) return []
      const used = zonesOf(members).length
      const lacking = Map.groupBy(members.filter(hasZonalVolume), (one) =>
        missingMinDomains(one, used),
      )
      return [...lacking].flatMap(([zones, loose]) =>
        zones === undefined
          ? []
          : {
              reason: `The spread of ${name} counts only zones that have nodes. If fewer than ${zones} have some at the first start, as in an autoscaled pool, pods share a zone, and their volumes keep them there.`,
              fix: `Set this in the spread constraint for zones of ${ownersOf(subject, loose)}:\nminDomains: ${zones}`,
            },
      )
    },
  },
]

/** Whether the members vote, but nothing shows which of the workloads has the voters. */
function hidesVoters({ mode, voters }: Subject): boolean {
  return mode.decides === 'majority' && voters.length === 0
}

function allVote({ voters }: Subject, group: Group): boolean {
  const voting = new Set(voters)
  return group.every((one) => voting.has(one))
}

/** The voters, the servers, or both: those for which the question whether they can gather has this answer. */
function looseGroups(
  subject: Subject,
  answer: Answer,
  neighbours = neighboursOf(subject.parts, subject.around),
): Group[] {
  const { mode, parts, members, voters, servers, around, topology } = subject
  if (zonesThatBreakQuorum(topology).length > 0) return []
  const ask = (group: Group): Answer => {
    const minority = voters.length > 0 ? Math.ceil(group.length / 2) - 1 : 0
    return canGather({ members, neighbours, around }, group, minority)
  }
  const isOneGroup = voters.length === servers.length && allVote(subject, servers)
  const loose = (isOneGroup ? [voters] : [voters, servers]).filter(
    (group) => zonesOf(group).length > 1 && ask(group) === answer,
  )
  // Each workload may be a shard, or have all voters.
  const isEachSpread = (): boolean =>
    (mode.decides === 'unknown' || hidesVoters(subject)) &&
    parts.every((part) => zonesOf(part.members).length > 1 && ask(part.members) === 'no')
  return loose.length > 0 && isEachSpread() ? [] : loose
}

function whyLoose(subject: Subject): string {
  const { name, parts, members, around } = subject
  const neighbours = neighboursOf(parts, around)
  const counted = new Set(parts.flatMap((part) => countedWith(part, neighbours)))
  if (counted.size > 0 && looseGroups(subject, 'yes', []).length === 0) {
    const others = firstFew(
      [...counted].map((part) => part.name),
      MOST_NAMES,
    )
    return `The spread constraint of ${name} also counts the pods of ${others}. It keeps only the sum even, so the pods of ${name} can share a zone.`
  }
  const isEmpty = members.some((member) =>
    zoneConstraints(member).some((one) => !scopeOfConstraint(member, one).selector),
  )
  const misspelt = members
    .flatMap(({ template }) => template.spec?.topologySpreadConstraints ?? [])
    .map(({ topologyKey }) => topologyKey)
    .find(
      (key) =>
        key.startsWith('topology.kubernetes.io/') && key !== ZONE_LABEL && key !== REGION_LABEL,
    )
  const why = isEmpty
    ? ', because a spread constraint with an empty selector counts no pods'
    : misspelt
      ? `, because nodes have no label ${misspelt}`
      : members.some(onlyPrefersZones)
        ? ', because their rule for zones is only a preference'
        : ''
  return `Nothing keeps the pods of ${name} in different zones${why}. Where a zone has several nodes, they are spread only by luck.`
}

function fixFor(subject: Subject, loose: readonly Group[]): string {
  const { reading, parts, voters } = subject
  if (reading.fixes?.spread !== undefined) return reading.fixes.spread
  // A pod takes only one constraint for zones, so servers that vote get that of the voters.
  const roles = new Set(loose.map((group) => (allVote(subject, group) ? voters : group)))
  // One constraint for all workloads would let the voters among them share a zone.
  const isEachAlone = hidesVoters(subject) && parts.every((part) => part.members.length > 1)
  const groups = isEachAlone
    ? parts.map((part) => part.members)
    : [...roles].flatMap((group) => groupsOf(subject, group))
  return groups.map((group) => spreadFix(subject, group)).join('\n')
}

/** A volume that gets its zone first takes its pod there, whatever the pod's rules say. */
function findEarlyVolume(subject: Subject): Finding | undefined {
  const { name, members, around } = subject
  const zones = worstZones(members.map(({ template }) => template))
  const classOf = ({ namespace, pod = {} }: Member): string | undefined =>
    claimsOf(pod)
      .map((claim) => around.view.earlyClaims?.get(`${namespace}/${claim}`))
      .find(Boolean)
  const early = members.filter((one) => classOf(one) && one.volumeZones?.length !== 1)
  const isConfined = ({ template, volumeZones }: Member): boolean =>
    (volumeZones?.map((zone) => ({ name: zone })) ?? zones).some(
      (zone) => !allowsZone(template, zone),
    )
  const [first] = early
  if (!first) return undefined
  const isSpread = zonesOf(members).length > 1 && looseGroups(subject, 'yes').length === 0
  if (!isSpread && !early.some(isConfined)) return undefined
  return {
    reason: `StorageClass ${classOf(first)} gives each volume a zone before its pod has one. A pod of ${name} stays Pending if its rules forbid that zone.`,
    fix: `Create StorageClass ${classOf(first)} anew with this field. Volumes that exist keep their zones.\nvolumeBindingMode: WaitForFirstConsumer`,
  }
}

/** A zone that pods exclude may be one of the cluster's three, or one that it doesn't use. */
function findExclusion({ parts, proxies, members, around, topology }: Subject): Finding[] {
  const needed = new Set(topology.dependencies?.flatMap(({ pods }) => pods.map(({ name }) => name)))
  const helpers = around.workloads.filter(
    (part) =>
      !parts.includes(part) &&
      (proxies.includes(part) || part.members.some(({ name }) => needed.has(name))),
  )
  // Two of three zones are enough for a proxy or an operator.
  const groups = [
    { own: parts, pods: members, spare: 0 },
    ...helpers.map((part) => ({ own: [part], pods: part.members, spare: 1 })),
  ]
  return groups.flatMap(({ own, pods, spare }) => {
    const templates = pods.map(({ template }) => template)
    const known = around.view.written?.zones ?? [
      ...namedZones(templates),
      ...pods.flatMap(({ volumeZones = [] }) => volumeZones),
    ]
    const zones = assumedZones(templates, around.view.written?.zones ?? filledUp(known, templates))
    const excluded = [...new Set(templates.flatMap((pod) => openExclusions(pod, zones, known)))]
    if (excluded.length <= spare) return []
    const { name = parts[0].name } =
      own.find((part) =>
        part.members.some(({ template }) => openExclusions(template, zones, known).length > 0),
      ) ?? {}
    return {
      reason: `The pods of ${name} may not run in ${excluded.join(' or ')}, and the manifests don't show how many zones that leaves.`,
      fix: 'Name the zones with the operator In, in the node affinity or in the NodePool, or survey the cluster where it runs.',
    }
  })
}

function findUnclearPlacement(subject: Subject): Finding[] {
  const { name, parts, members, around, topology, outlook } = subject
  // Another rule, or a doubt, has said more already.
  const isJudged = outlook.withoutZone.length > 0 || zonesThatBreakQuorum(topology).length > 0
  if (!topology.isPlanned || isJudged) return []
  const early = findEarlyVolume(subject)
  if (early) return [early]
  const followers = members.filter(followsOtherPods)
  if (members.length > 1 && followers.length > 0) {
    return [
      {
        reason: `The pods of ${name} can start only beside certain other pods, so those decide their zones.`,
        fix: `Make the pod affinity of ${ownersOf(subject, followers)} a preference, or survey the cluster where it runs.`,
      },
    ]
  }
  const unclear = looseGroups(subject, 'unclear')
  if (unclear.length > 0) {
    return [
      {
        reason: `Whether the pods of ${name} can gather in one zone depends on which zone has which id, or on the labels of a namespace.`,
        fix: fixFor(subject, unclear),
      },
    ]
  }
  // An anti-affinity reaches into other namespaces.
  const neighbours = [...around.workloads, ...around.jobs].filter((part) => !parts.includes(part))
  if (!canStayPending({ members, neighbours, around })) return findExclusion(subject)
  return [
    {
      reason: `A pod of ${name} can stay Pending, because the pods that start before it can leave it no zone that the rules allow.`,
      fix: `Check the anti-affinities and spread constraints of ${ownersOf(subject, members)}. They should select no other pods, have a minDomains of at most the number of zones, and leave a zone for each pod that is tied to some.`,
    },
  ]
}
