import type { Review } from '../../base/model/database-definition.ts'
import { answered } from '../../base/model/fact.ts'
import type { Risk } from '../../base/model/risk.ts'
import { answeringMember, type Topology, zonesOf } from '../../base/model/topology.ts'
import { ASYNC_COMMITS, COMMITS_NEED_ZONE } from '../../discovery/rules/commit-rules.ts'
import { NO_FAILOVER, zonesThatBreakQuorum } from '../../discovery/rules/failover-rules.ts'
import { riskOf, risksIn } from '../../discovery/rules/findings.ts'
import { firstFew } from '../../base/std/list-of.ts'
import { WAIT_IS_NO_GUARANTEE } from '../valkey/rules.ts'
import {
  FAILBACK_FIX,
  NO_FAILBACK,
  PRIMARIES_IN_ONE_ZONE,
  REPLICAS_FIX,
  SHARD_IN_ONE_ZONE,
} from './rules.ts'
import { mayTakeOver, selfOf, type Shard, shardsOf, type View } from './shards.ts'
import { isInRange, TEST_SLOTS } from './slots.ts'

const MOST_NAMES = 6

/** Judges each of the user's shards by where its servers are now. */
export function review(view: View): Review {
  const { wait } = view.options
  const shards = shardsOf(view)
  const primaries = shards.map(({ primary }) => primary)
  const ofShards = shards.flatMap((shard) => shardRisks(view, shard))
  const unwritten = shards
    .filter(({ slots }) => !TEST_SLOTS.some((slot) => slots.some((one) => isInRange(one, slot))))
    .map(({ name }) => name)
  const places = primaries.map(({ pod, zone }) => `${pod} (${zone})`)
  return {
    risks: [
      ...crowdedZones(shards).map((zone) =>
        riskOf(PRIMARIES_IN_ONE_ZONE, {
          reason: `${zone} has ${primariesText(shards, zone)}. Only a majority of the primaries can promote a replica, so the cluster stops without that zone.`,
          fix: spreadFix(view, shards, zone),
          zones: [zone],
          effect: 'outage',
        }),
      ),
      ...joined(ofShards),
      ...(ofShards.some(({ effect }) => effect === 'data-loss') ? [] : [noGuarantee(shards)]),
    ],
    answered: [PRIMARIES_IN_ONE_ZONE, SHARD_IN_ONE_ZONE, ASYNC_COMMITS].map(({ id }) => id),
    conditions: [
      wait === 0
        ? 'A write counts as acknowledged when its primary has answered, without WAIT.'
        : `Your application sends WAIT ${wait} on the same connection after each write, and takes a lower answer as a failure.`,
      'Clients ask any server for the slots again after an error.',
      `A trial began with these primaries: ${firstFew(places, MOST_NAMES)}.`,
    ],
    doubts:
      unwritten.length === 0
        ? []
        : [`No key of the clients is in ${firstFew(unwritten, MOST_NAMES)}, so that is not tried.`],
  }
}

/** The shards that have no server outside this zone. */
export function shardsWithin(view: View, zone: string): Risk[] {
  const own = shardsOf(view).filter(({ primary }) => primary.zone === zone)
  return joined(own.flatMap((shard) => inOneZone(view, shard) ?? []))
}

/** Says so if the failover of a trial has gathered the primaries in a zone. */
export function gatheredPrimaries(before: View, after: View, lostZone: string): Risk[] {
  const shards = shardsOf(after)
  const known = crowdedZones(shardsOf(before))
  return crowdedZones(shards)
    .filter((zone) => !known.includes(zone))
    .map((zone) =>
      riskOf(NO_FAILBACK, {
        reason: `Since the trial in ${lostZone}, ${zone} has ${primariesText(shards, zone)}. The loss of that zone would now stop the cluster.`,
        fix: spreadFix(after, shards, zone),
        zones: [zone],
        // Only the order of the trials decides whether one meets this layout.
        needsLuck: true,
      }),
    )
}

/** The zones without which no majority of the primaries is left. */
function crowdedZones(shards: readonly Shard[]): readonly string[] {
  const members = shards.flatMap(({ primary, replicas }) => [
    answeringMember(primary, { votes: 1 }),
    ...replicas.map((replica) => answeringMember(replica)),
  ])
  return zonesThatBreakQuorum({ name: '', members })
}

function primariesText(shards: readonly Shard[], zone: string): string {
  const pods = shards.flatMap(({ primary }) => (primary.zone === zone ? primary.pod : []))
  return `${pods.length} of the ${shards.length} primaries (${firstFew(pods, MOST_NAMES)})`
}

function spreadFix({ servers }: View, shards: readonly Shard[], zone: string): string {
  if (shards.length < 3 || zonesOf(servers).length < 3) {
    return 'Run at least 3 shards, with their primaries in 3 zones.'
  }
  const primariesIn = (other: string): number =>
    shards.filter(({ primary }) => primary.zone === other).length
  const [replica] = shards
    .filter(({ primary }) => primary.zone === zone)
    .flatMap(({ replicas }) => replicas)
    .filter((one) => (primariesIn(one.zone) + 1) * 2 < shards.length)
    .toSorted((a, b) => primariesIn(a.zone) - primariesIn(b.zone))
  const now = replica
    ? `Send CLUSTER FAILOVER to ${replica.pod} in ${replica.zone}.`
    : 'Give these shards replicas in a zone with fewer primaries, and send CLUSTER FAILOVER to those.'
  return `${now} ${FAILBACK_FIX}`
}

function shardRisks(view: View, shard: Shard): Risk[] {
  const { name, primary, replicas } = shard
  const topology = topologyOf(view, shard)
  const losses = risksIn(topology, [ASYNC_COMMITS])
  const alone = inOneZone(view, shard)
  if (alone) return [alone, ...losses]
  const hasSuccessor = replicas.some((one) => one.zone !== primary.zone && mayTakeOver(one))
  const noFailover = riskOf(NO_FAILOVER, {
    reason: `In ${name}, each replica outside ${primary.zone} has cluster-replica-no-failover.`,
    fix: 'Set cluster-replica-no-failover no.',
    zones: [primary.zone],
    effect: 'outage',
  })
  return [
    ...(hasSuccessor ? [] : [noFailover]),
    ...risksIn(topology, [COMMITS_NEED_ZONE]),
    ...losses,
  ]
}

function inOneZone({ servers }: View, { name, primary, replicas }: Shard): Risk | undefined {
  const { pod, zone } = primary
  if (replicas.some((one) => one.zone !== zone)) return undefined
  const pods = [pod, ...replicas.map((one) => one.pod)].join(', ')
  const hasOthers = servers.some((one) => one.zone !== zone && selfOf(one)?.primaryId)
  const pairAnew = `Give ${pod} a replica in another zone with CLUSTER REPLICATE, and keep one for every other primary. --cluster create knows no zones.`
  return riskOf(SHARD_IN_ONE_ZONE, {
    reason: `All servers of ${name} are in ${zone} (${pods}), so its slots have no service without that zone.`,
    fix: hasOthers ? pairAnew : REPLICAS_FIX,
    zones: [zone],
    effect: 'outage',
  })
}

/** A shard is a primary with its replicas, so the rules about commits apply to it. */
function topologyOf({ setup, options: { wait } }: View, shard: Shard): Topology {
  const { name, primary, replicas } = shard
  const inZone = replicas.filter(({ zone }) => zone === primary.zone).length + 1
  const needed = Math.max(wait, Number(primary.details?.limitsLoss ?? false)) + 1
  const setting = wait > 0 ? `WAIT ${wait}` : 'min-replicas-to-write'
  return {
    name,
    members: [
      answeringMember(primary, { isPrimary: true }),
      ...replicas.map((one) => answeringMember(one, { mayLead: mayTakeOver(one) })),
    ],
    commits: answered({
      confirmations: wait,
      replica: 'replica',
      setting: wait === 0 ? 'clients send no WAIT' : `clients send WAIT ${wait}`,
      fix:
        wait >= inZone
          ? `Run at most ${wait} of the servers of a shard in each zone, or let WAIT count more replicas.`
          : `Send WAIT ${inZone} after each write that matters, and keep ${inZone + 1} servers of each shard outside each zone. Or allow the loss with the goal rpo: cluster-node-timeout limits it. To test WAIT, set this in zonefall.config.ts:\ndatabases: { '${setup}': { options: { wait: ${inZone} } } }`,
    }),
    writeQuorum: answered({
      servers: needed,
      reason: `With ${setting}, a write to ${name} needs ${needed} servers.`,
      fix: `Keep ${needed} servers of each shard outside each zone.`,
    }),
  }
}

/** Its zones make the run cut one off, so that it measures what WAIT loses. */
function noGuarantee(shards: readonly Shard[]): Risk {
  return riskOf(WAIT_IS_NO_GUARANTEE, {
    effect: 'data-loss',
    zones: zonesOf(shards.map(({ primary }) => primary)),
    reason:
      'WAIT makes a loss unlikely, but not impossible. An election may promote a replica that lacks a write. A primary that nobody has replaced returns from a power cut without its last second, and its replicas then drop that too.',
    fix: 'Set appendfsync always against the second case. Keep data that must never be lost in a database that commits by majority.',
  })
}

/** Many shards have the same risk. The first one in each zone stands for the others. */
function joined(risks: readonly Risk[]): Risk[] {
  const alike = Map.groupBy(risks, ({ id, zones }) => `${id} ${zones?.join(' ')}`)
  return [...alike.values()].flatMap(([first, ...others]) => {
    if (!first || others.length === 0) return first ?? []
    const more = `${others.length} more ${others.length === 1 ? 'shard' : 'shards'}`
    return { ...first, reason: `${first.reason} The same holds for ${more}.` }
  })
}
