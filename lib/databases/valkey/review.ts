import { crowdedZones, switchoverRisks } from '../../model/crowded-zones.ts'
import type { DatabaseView, Member, Review } from '../../model/database-definition.ts'
import type { Cause, Risk } from '../../model/risk.ts'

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
  const zones = [...new Set(view.servers.map(({ zone }) => zone))]
  const outages = zones.flatMap((zone) =>
    diagnose(without(zone, view), zone).map((cause): Risk => ({
      ...cause,
      // An operator may promote a replica without any Sentinel.
      severity: cause.id === 'no-failover' ? 'medium' : 'high',
      zones: [zone],
      effect: 'outage',
    })),
  )
  return {
    risks: [...(primary ? [lossRisk(view, primary)] : []), ...outages],
    doubts: zones
      .filter((zone) => zone !== primary?.zone)
      .flatMap((zone) => doubtsOfLuck(view, zone)),
    conditions: [
      wait === 0
        ? 'A write counts as acknowledged when the primary has answered, without WAIT.'
        : `Your application sends WAIT ${wait} after each write, and takes a lower answer as a failure.`,
    ],
  }
}

export function diagnose(view: View, zone: string): Cause[] {
  const { servers, options } = view
  if (servers.length === 0) return []
  const replicas = servers.length - 1
  const tooFew: Cause = {
    id: 'commits-need-zone',
    reason: `Without ${zone}, too few replicas are left for WAIT ${options.wait}: ${replicas}.`,
    fix: `Keep ${options.wait + 1} servers outside each zone.`,
  }
  return [
    ...(servers.some(({ isPrimary }) => isPrimary) ? [] : whyNoFailover(view, zone)),
    ...(replicas < options.wait ? [tooFew] : []),
  ]
}

function without(zone: string, view: View): View {
  const left = (members: readonly Member<Details>[]): Member<Details>[] =>
    members.filter((member) => member.zone !== zone)
  return { ...view, servers: left(view.servers), helpers: { sentinel: left(sentinelsOf(view)) } }
}

/** The loss of a zone with too many Sentinels does no harm until a failover puts the primary there. */
function doubtsOfLuck(view: View, zone: string): string[] {
  if (sentinelsOf(view).length === 0) return []
  return whyNoFailover(without(zone, view), zone).map(
    ({ id, reason }) =>
      `Only by luck is the primary not in ${zone}. ${id === 'no-failover' ? 'All Sentinels are there.' : reason} ${SENTINELS_FIX}`,
  )
}

function whyNoFailover(view: View, zone: string): Cause[] {
  const left = sentinelsOf(view).flatMap(({ details }) => details?.sentinel ?? [])
  if (left.length === 0) {
    const reason = `${zone} has the primary, and no other zone has a Sentinel on port 26379. So a failover depends on something else, such as an operator.`
    return [{ id: 'no-failover', reason, fix: SENTINELS_FIX }]
  }
  const needed = Math.min(...left.map((sentinel) => sentinel.needed))
  const reason = `A failover needs ${needed} Sentinels, but the zones other than ${zone} have ${left.length}.`
  return left.length < needed ? [{ id: 'majority-in-one-zone', reason, fix: SENTINELS_FIX }] : []
}

function lossRisk({ setup, servers, options: { wait } }: View, primary: Member<Details>): Risk {
  const inZone = servers.filter(({ zone }) => zone === primary.zone).length
  if (wait >= inZone) {
    const fix = `Run at most ${wait} of the servers in each zone, or let WAIT count more replicas.`
    const [later] = switchoverRisks(crowdedZones(servers, wait), fix)
    return (
      later ?? {
        id: 'wait-is-no-guarantee',
        severity: 'low',
        effect: 'data-loss',
        reason:
          'WAIT makes a loss unlikely, but not impossible. A failover may promote a replica that lacks a write, and a primary may restart without it.',
        fix: 'Keep data that must never be lost in a database that commits by majority.',
      }
    )
  }
  return {
    id: 'async-commits',
    severity: 'high',
    effect: 'data-loss',
    zones: [primary.zone],
    reason: `${wait === 0 ? 'Without WAIT' : `With WAIT ${wait}`}, ${primary.pod} acknowledges a write before another zone has it. A failover drops such writes.`,
    fix: `Send WAIT ${inZone} after each write that matters. Or limit the loss, and allow it with the goal rpo: set min-replicas-to-write ${inZone}, and min-replicas-max-lag some seconds below down-after-milliseconds. To test WAIT, set this in zonefall.config.ts:\ndatabases: { '${setup}': { options: { wait: ${inZone} } } }`,
  }
}

function sentinelsOf({ helpers }: View): readonly Member<Details>[] {
  return helpers['sentinel'] ?? []
}
