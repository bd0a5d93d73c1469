import type { DatabaseView, Member, Review } from '../../base/model/database-definition.ts'
import { answered } from '../../base/model/fact.ts'
import type { Cause, Risk } from '../../base/model/risk.ts'
import { answeringMember, type Topology, type TopologyMember } from '../../base/model/topology.ts'
import { ASYNC_COMMITS, COMMITS_NEED_ZONE } from '../../discovery/rules/commit-rules.ts'
import { MAJORITY_IN_ONE_ZONE, NO_FAILOVER } from '../../discovery/rules/failover-rules.ts'
import { answeredIn, causesWithout, riskOf, risksIn } from '../../discovery/rules/findings.ts'
import { WAIT_IS_NO_GUARANTEE } from './rules.ts'

export type Options = {
  /** The number of replicas that must confirm each write, by `WAIT`. */
  readonly wait: number
  /** The name under which Sentinel monitors the servers. It is needed only if there are several. */
  readonly masterName?: string
}

export interface Details {
  /** Of a server: its own run id. Of a Sentinel: that of the server that it takes for the primary. */
  readonly runId: string
  /** Of a server. It is the same on a primary and on its replicas. */
  readonly replicationId?: string
  /** Of a server: whether `min-replicas-to-write` is in force. */
  readonly limitsLoss?: boolean
  readonly sentinel?: {
    readonly masterName: string
    /** The Sentinels that it knows, with itself. Those that are gone for good still count. */
    readonly sentinels: number
    /** The Sentinels that must agree to a failover: the quorum, and at least a majority. */
    readonly needed: number
    /** The run ids of the replicas that it is connected to. */
    readonly replicas: readonly string[]
  }
}

type View = DatabaseView<Options, Details>

const SENTINELS_FIX =
  'Run 3 Sentinels in 3 zones, with a quorum of 2. SENTINEL RESET makes one forget those that are gone.'

const FAILOVER_RULES = [NO_FAILOVER, MAJORITY_IN_ONE_ZONE]

const NO_GUARANTEE = riskOf(WAIT_IS_NO_GUARANTEE, {
  effect: 'data-loss',
  reason:
    'WAIT makes a loss unlikely, but not impossible. A failover may promote a replica that lacks a write, and a primary may restart without it.',
  fix: 'Keep data that must never be lost in a database that commits by majority.',
})

export function problems(view: View): string[] {
  const primary = view.servers.find(({ isPrimary }) => isPrimary)
  if (!primary) return ['No server is the primary.']
  const replicas = view.servers.filter((server) => server !== primary)
  const sentinels = sentinelsOf(view)
  return [
    ...replicas
      .filter(({ details }) => details?.replicationId !== primary.details?.replicationId)
      .map(({ pod }) => `${pod} doesn't replicate from ${primary.pod}.`),
    ...sentinels.flatMap(({ pod, details }) => {
      if (!details?.sentinel) return []
      const { runId, sentinel: known } = details
      if (runId !== primary.details?.runId) {
        return `For the Sentinel in ${pod}, the primary of ${known.masterName} isn't ${primary.pod}.`
      }
      if (known.sentinels < sentinels.length) {
        return `The Sentinel in ${pod} knows ${known.sentinels} of ${sentinels.length} Sentinels.`
      }
      return replicas
        .filter((replica) => !known.replicas.includes(replica.details?.runId ?? ''))
        .map((replica) => `The Sentinel in ${pod} isn't connected to ${replica.pod}.`)
    }),
  ]
}

export function review(view: View): Review {
  const { wait } = view.options
  const primary = view.servers.find(({ isPrimary }) => isPrimary)
  const topology = topologyOf(view)
  const losses = risksIn(topology, [ASYNC_COMMITS])
  const otherZones = new Set(
    view.servers.map(({ zone }) => zone).filter((zone) => zone !== primary?.zone),
  )
  return {
    risks: [
      ...(losses.length > 0 || !primary ? losses : [NO_GUARANTEE]),
      ...(otherZones.size > 0 ? risksIn(topology, [...FAILOVER_RULES, COMMITS_NEED_ZONE]) : []),
      ...[...otherZones].flatMap((zone) => risksWithPrimaryIn(view, zone)),
    ],
    answered: answeredIn(topology, [ASYNC_COMMITS]),
    conditions: [
      wait === 0
        ? 'A write counts as acknowledged when the primary has answered, without WAIT.'
        : `Your application sends WAIT ${wait} after each write, and takes a lower answer as a failure.`,
    ],
  }
}

export function diagnose(view: View, zone: string): Cause[] {
  if (view.servers.length === 0) return []
  const sentinels = sentinelsOf(view).flatMap(({ details }) => details?.sentinel?.sentinels ?? [])
  // The view has only the members that answer, so the others are taken to be in the dark zone.
  const dark = { pod: '', zone }
  const missing = [
    answeringMember(dark, { isPrimary: !view.servers.some(({ isPrimary }) => isPrimary) }),
    ...Array.from({ length: Math.max(0, ...sentinels) - sentinels.length }, () => sentinelAt(dark)),
  ]
  return causesWithout(
    zone,
    risksIn(topologyOf(view, missing), [...FAILOVER_RULES, COMMITS_NEED_ZONE]),
  )
}

/** The loss of a zone with too many Sentinels does no harm until a failover puts the primary there. */
function risksWithPrimaryIn(view: View, zone: string): Risk[] {
  if (sentinelsOf(view).length === 0) return []
  const next = view.servers.find((server) => server.zone === zone)
  const servers = view.servers.map((server) =>
    Object.assign({}, server, { isPrimary: server === next }),
  )
  const topology = topologyOf({ ...view, servers })
  return risksIn(topology, FAILOVER_RULES).map(({ id, reason }) => ({
    id,
    severity: 'medium',
    reason: `A failover can put the primary into ${zone}. ${topology.failover?.obstacle ? 'All Sentinels are there.' : reason}`,
    fix: SENTINELS_FIX,
    needs: { primaryIn: zone },
  }))
}

function topologyOf(view: View, missing: readonly TopologyMember[] = []): Topology {
  const {
    setup,
    name = setup,
    servers,
    options: { wait },
  } = view
  const members = [
    ...servers.map((server) => answeringMember(server, { isPrimary: server.isPrimary === true })),
    ...missing,
  ]
  const zone = members.find(({ isPrimary }) => isPrimary)?.zone
  const sentinels = sentinelsOf(view).filter(({ details }) => details?.sentinel)
  const needed = sentinels.flatMap((one) =>
    one.zone === zone ? [] : (one.details?.sentinel?.needed ?? []),
  )
  const reason = `${zone} has the primary, and no other zone has a Sentinel on port 26379. So a failover depends on something else, such as an operator.`
  const isWatched = needed.length > 0
  return {
    name,
    members: [...members, ...(isWatched ? sentinels.map(sentinelAt) : [])],
    failover: {
      by: answered('majority'),
      fix: SENTINELS_FIX,
      isOnlyForPrimary: true,
      votesNeeded: isWatched ? Math.min(...needed) : undefined,
      obstacle:
        isWatched || zone === undefined
          ? undefined
          : answered({ reason, fix: SENTINELS_FIX, isUnsure: true }),
    },
    commits: answered({
      confirmations: wait,
      replica: 'replica',
      setting: wait === 0 ? 'clients send no WAIT' : `clients send WAIT ${wait}`,
      fix: lossFix(view),
    }),
    writeQuorum: answered({
      servers: wait + 1,
      reason: `With WAIT ${wait}, a write needs ${wait + 1} servers.`,
      fix: `Keep ${wait + 1} servers outside each zone.`,
    }),
  }
}

function sentinelAt(place: Pick<Member, 'pod' | 'zone'>): TopologyMember {
  return answeringMember(place, { hasData: false, votes: 1 })
}

function lossFix({ setup, servers, options: { wait } }: View): string {
  const primary = servers.find(({ isPrimary }) => isPrimary)
  const inZone = servers.filter(({ zone }) => zone === primary?.zone).length
  if (wait >= inZone)
    return `Run at most ${wait} of the servers in each zone, or let WAIT count more replicas.`
  const limit =
    primary?.details?.limitsLoss && inZone === 1
      ? 'Or allow the loss with the goal rpo: min-replicas-to-write limits it already.'
      : `Or limit the loss, and allow it with the goal rpo: set min-replicas-to-write ${inZone}, and min-replicas-max-lag some seconds below down-after-milliseconds.`
  return `Send WAIT ${inZone} after each write that matters. ${limit} To test WAIT, set this in zonefall.config.ts:\ndatabases: { '${setup}': { options: { wait: ${inZone} } } }`
}

function sentinelsOf({ helpers }: View): readonly Member<Details>[] {
  return helpers['sentinel'] ?? []
}
