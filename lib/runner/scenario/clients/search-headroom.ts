import { setTimeout as delay } from 'node:timers/promises'
import { canSearchDuring, LONGEST_FAULT_MS, type Search } from '../../../base/model/headroom.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import { MOST_RATE_PER_CLIENT, RATE_LIMITS } from '../../../base/model/rate-limits.ts'
import { STORY } from '../../../base/model/timeline.ts'
import { offTheClock } from '../../../base/std/deadline.ts'
import { AgentUnreachable } from '../../../traffic/agent/remote/transport.ts'
import { msForAWrite } from '../../../traffic/driver/client/operation-client.ts'
import type { Surge } from '../../../traffic/workloads/surges.ts'
import { ROUND_SHARE } from '../../../traffic/workloads/sweep.ts'
import { demandedRate } from '../../../verdict/headroom/goal.ts'
import { lengthOf } from '../../../verdict/judge/span.ts'
import { hitOf } from '../../../verdict/scenario/hit-zones.ts'
import { TrialHistory } from '../../../verdict/trial/trial-history.ts'
import { limitInWords, longestHoldMs } from '../../preflight/outage/outage-limit.ts'
import { type FaultRecord, howEndedEarly } from '../faults/fault-record.ts'
import { type Bound, runSearch, type SearchPlan, type SearchSite } from '../headroom/run-search.ts'
import type { CheckedClients } from './checked-clients.ts'
import type { Installed } from './install-clients.ts'
import { sparedZones } from './spared-zones.ts'

type RunningClients = Required<
  Pick<
    CheckedClients,
    'context' | 'places' | 'nowNs' | 'recordsSoFar' | 'loadFacts' | 'startedAtMs' | 'readsMayLag'
  >
>
type Senders = Pick<Installed, 'fleet' | 'load' | 'database' | 'searchLimits'>

/** The load must go on while the servers return. */
const AFTER_FAULT_MS = 5 * 60_000

/** No step is older when it is judged. */
const JUDGED_WITHIN_NS = 120e9

/** The scenario's search, on the clock of these clients. Every load that ran then has felt the overload. */
export function searchesOf(clients: Pick<CheckedClients, 'context' | 'startedAtMs'>): Search[] {
  const { faultState, run } = clients.context
  if (!faultState.searched) return []
  const { by, startedAtMs, search } = faultState.searched
  const laterNs = Math.round((startedAtMs - clients.startedAtMs) * 1e6)
  const span = { fromNs: search.fromNs + laterNs, untilNs: search.untilNs + laterNs }
  const firstAfter = (ns: number, timesMs: readonly number[]): number =>
    Math.min(
      ...[...timesMs, run.timeline.nowMs()]
        .map((atMs) => Math.round((atMs - clients.startedAtMs) * 1e6))
        .filter((atNs) => atNs > ns),
    )
  const { caused } = faultState
  const fromNs = firstAfter(
    span.fromNs,
    caused.map(({ healBeganAtMs }) => healBeganAtMs),
  )
  const untilNs = firstAfter(
    fromNs,
    caused.map(({ beganAtMs }) => beganAtMs),
  )
  const hasBacklog = lengthOf(span) > 0 && untilNs < Infinity
  return [
    { ...(by === clients && search), ...span, ...(hasBacklog && { backlog: { fromNs, untilNs } }) },
  ]
}

/**
 * Searches for the headroom during the open faults, if the run asks for that. A scenario has one search.
 *
 * @param healByNs when the caller must heal, on the clients' clock
 * @returns whether it has raised the rate. The service must then be seen steady again before the heal.
 */
export async function searchHeadroom(
  clients: RunningClients,
  senders: Senders,
  healByNs = Infinity,
): Promise<boolean> {
  const { run, faultState } = clients.context
  const { surges } = senders.load
  if (!surges || faultState.searched) return false
  const open = faultState.caused.filter(({ awaitsHeal }) => awaitsHeal)
  const plan = planSearch(clients, senders, open, healByNs)
  if (!plan) return false
  const site = siteOf(clients, senders, plan.zones, open)
  const keep = (search: Search): void => {
    faultState.searched = { by: clients, startedAtMs: clients.startedAtMs, search }
    surges.carriedPerSecond = search.headroom?.carriedPerSecond ?? 0
  }
  site.story('The rate now rises in steps, until a limit breaks. That overload is no downtime.')
  // A scenario's own time limit doesn't know of the search.
  await run.timeline.span('step', { subject: 'clients', text: 'search for the headroom' }, () =>
    offTheClock(() => runSearch(site, plan, keep)),
  )
  return searchesOf(clients).some((search) => lengthOf(search) > 0)
}

function planSearch(
  clients: RunningClients,
  { fleet, load, searchLimits }: Senders,
  open: readonly FaultRecord[],
  healByNs: number,
): SearchPlan | undefined {
  const { statedRate } = clients.loadFacts
  const { p99Ms, headroom: factor } = clients.context.run.options.goals ?? {}
  const zones = sparedZones(clients, 'now')
  const taking = open.filter(({ name, canBeHeld }) => canBeHeld && canSearchDuring(name))
  if (statedRate === undefined || zones.length === 0 || taking.length === 0) return undefined
  const all = clients.places.agents.map(({ zone }) => zone)
  const ofClients = {
    value: Math.min(RATE_LIMITS.most, zones.length * fleet.podsPerZone * MOST_RATE_PER_CLIENT),
    why: 'That is the most that our clients can send.',
  }
  // After a search, a trial reads all its sets once more.
  const onOwnClock = (atMs: number): number =>
    (atMs - clients.startedAtMs) * 1e6 * (1 - ROUND_SHARE)
  return {
    zones,
    lostZones: all.filter((zone) => taking.some((one) => takesZone(one, zone))),
    statedRate,
    ...(p99Ms !== undefined && { p99LimitMs: p99Ms }),
    goalPerSecond: factor === undefined ? undefined : demandedRate(statedRate, factor),
    highestPerSecond: lowest([ofClients, ...searchLimits()]),
    endNs: lowest([
      {
        value: (load.plan.durationMs - AFTER_FAULT_MS) * 1e6,
        why: 'The load of the clients would have ended before the search.',
      },
      ...open.map(({ beganAtMs }) => ({
        value: onOwnClock(beganAtMs + LONGEST_FAULT_MS),
        why: 'The fault could last no longer. Shorten its hold.',
      })),
      ...open.flatMap(({ beganAtMs, limit }) =>
        limit
          ? {
              value: onOwnClock(beganAtMs + longestHoldMs(limit)),
              why: limitInWords('The fault could last only', limit),
            }
          : [],
      ),
      { value: healByNs * (1 - ROUND_SHARE), why: 'The trial could keep the zone away no longer.' },
    ]),
    msForAWrite: (rate) => msForAWrite(rate / zones.length, all.length / zones.length),
  }
}

function takesZone({ name, plan }: FaultRecord, zone: string): boolean {
  return hitOf({ name, touches: plan.touches }, { zone, node: undefined }) === 'zone'
}

function lowest(bounds: readonly [Bound, ...Bound[]]): Bound {
  return bounds.reduce((a, b) => (b.value < a.value ? b : a))
}

function newest(clients: RunningClients): OperationRecord[] {
  const all = clients.recordsSoFar()
  const sinceNs = clients.nowNs() - JUDGED_WITHIN_NS
  const history = new TrialHistory(all, clients.readsMayLag, false)
  return history.marked(all.filter(({ dueNs }) => dueNs >= sinceNs))
}

function siteOf(
  clients: RunningClients,
  { fleet, load: { surges }, database }: Senders,
  zones: readonly string[],
  open: readonly FaultRecord[],
): SearchSite {
  const { run, faultState } = clients.context
  let fromMs = 0
  const tell = async (surge: Omit<Surge, 'zones' | 'fromMs'>): Promise<boolean> => {
    if (!surges) return false
    try {
      await fleet.surge(surges.plan({ ...surge, zones, fromMs }), database.access)
      return true
    } catch (error) {
      if (error instanceof AgentUnreachable) return false
      throw error
    }
  }
  return {
    nowNs: () => clients.nowNs(),
    sleep: (ms) => delay(ms),
    // At any stated rate, a server on the lab could borrow the CPU time for a higher one.
    load: () => ({
      ...clients.loadFacts,
      ...(run.target.kind === 'lab' && { sharesCores: true }),
      logged: newest(clients),
    }),
    background: () => clients.loadFacts.background,
    surge(perSecond, span) {
      fromMs = span.fromNs / 1e6
      return tell({ perSecond, durationMs: lengthOf(span) / 1e6 })
    },
    endSurge() {
      // A client ignores an order that is no later than its last one.
      fromMs += 1
      return tell({ perSecond: 1, durationMs: 0 })
    },
    hasFaultEnded: () =>
      open.some(({ awaitsHeal }) => !awaitsHeal) ||
      (faultState.harmWatch?.harm ?? howEndedEarly(open)) !== undefined,
    story: (text) => run.timeline.emit({ kind: STORY, text }),
  }
}
