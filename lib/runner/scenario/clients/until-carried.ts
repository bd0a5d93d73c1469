import { AvailabilityError, InconclusiveError } from '../../../base/model/errors.ts'
import type { ServerUse } from '../../../base/model/server-use.ts'
import { ownFile } from '../../../base/std/installation.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { serverSentences } from '../../../base/wording/server-limits.ts'
import { commonErrorsIn } from '../../../verdict/checkers/common-errors.ts'
import { MOST_LATE } from '../../../verdict/checkers/limits.ts'
import { LOAD_NOT_CARRIED } from '../../../verdict/goals.ts'
import {
  isLate,
  latencyMs,
  type Operation,
  shareIn,
  zonesFor,
} from '../../../verdict/judge/carried.ts'
import { countOf } from '../../../verdict/judge/counting.ts'
import { compare, type Figure, judgeLimit } from '../../../verdict/judge/limit.ts'
import { bottleneckIn, bottleneckText } from '../../../verdict/judge/own-trouble.ts'
import { serversIn } from '../../../verdict/judge/server-use.ts'
import { lengthOf, SECOND_NS, type Span } from '../../../verdict/judge/span.ts'
import type { CheckedClients } from './checked-clients.ts'

/** A database must carry the rate for so long before a fault. */
const CARRIED_NS = 10e9
/** By then, each prompt answer has been reported. */
const REPORTED_AFTER_NS = 3e9
const CARRIED_WITHIN_MS = 50_000
/** A server that the run has just started may need all its CPU time to warm up, so it gets more attempts for this long. */
const WARM_WITHIN_NS = 160e9
/** A server that uses this share of its CPU limit can do no more. */
const WHOLE_LIMIT = 0.9

type RunningClients = Required<
  Pick<CheckedClients, 'context' | 'nowNs' | 'recordsSoFar' | 'loadFacts'>
>

/** Whole seconds, with all operations that the clients had reported when we looked. */
interface Seen extends Span {
  readonly all: readonly Operation[]
}

/**
 * Waits until a fault may begin: the database answers nearly all of a stated rate promptly, and
 * service is steady. A database may keep up for some seconds only, so the rate can explain either miss.
 *
 * @param untilSteady throws an InconclusiveError if it waits in vain
 * @throws AvailabilityError if the rate isn't carried although a server uses its whole CPU limit, or else InconclusiveError
 */
export async function untilCarried(
  clients: RunningClients,
  untilSteady: () => Promise<void>,
): Promise<void> {
  const { statedRate } = clients.loadFacts
  if (statedRate === undefined) return untilSteady()
  const warmNs = clients.nowNs() + WARM_WITHIN_NS
  for (;;) {
    const missed =
      (await missOfRate(clients, statedRate)) ??
      (await missOfSteadiness(clients, statedRate, untilSteady))
    if (!missed) return
    const mayWarmUp = clients.context.state.deployment?.owned && clients.nowNs() < warmNs
    if (!mayWarmUp || !isAtLimit(clients, missed)) throw notCarried(clients, statedRate, missed)
  }
}

/** @returns the last seconds of a wait in vain */
async function missOfRate(clients: RunningClients, offered: number): Promise<Seen | undefined> {
  const step = {
    subject: 'clients',
    text: `wait until the database carries ${offered} operations a second`,
  }
  const wait = {
    what: 'the database to carry the rate',
    budget: 'clientsServed',
    budgetMs: CARRIED_WITHIN_MS,
    intervalMs: 1000,
  } as const
  const last = await clients.context.run.timeline.span('step', step, () =>
    pollOrLast(
      wait,
      () => look(clients),
      (seen) => isCarried(seen, offered),
    ),
  )
  return isCarried(last, offered) ? undefined : last
}

/** @returns the time of a wait in vain, if the database answered only a part of the rate promptly then */
async function missOfSteadiness(
  clients: RunningClients,
  offered: number,
  untilSteady: () => Promise<void>,
): Promise<Seen | undefined> {
  const sinceNs = reportedNs(clients)
  try {
    await untilSteady()
    return undefined
  } catch (error) {
    const seen = look(clients, sinceNs)
    if (error instanceof InconclusiveError && !isCarried(seen, offered)) return seen
    throw error
  }
}

function reportedNs(clients: RunningClients): number {
  return Math.floor(clients.nowNs() / SECOND_NS) * SECOND_NS - REPORTED_AFTER_NS
}

function look(clients: RunningClients, sinceNs = Infinity): Seen {
  const untilNs = reportedNs(clients)
  const all = [...clients.recordsSoFar(), ...clients.loadFacts.background]
  return { fromNs: Math.min(sinceNs, untilNs - CARRIED_NS), untilNs, all }
}

function promptIn(seen: Seen): number {
  const { due, bad } = shareIn(seen.all, seen, isLate)
  return due - bad
}

function isCarried(seen: Seen, offered: number): boolean {
  // The background load has only reported operations, and the edge of the time may cut one off.
  const late = 1 - (promptIn(seen) + 1) / ((offered * lengthOf(seen)) / SECOND_NS)
  return seen.fromNs >= 0 && compare({ best: late, worst: late }, MOST_LATE) === 'true'
}

function serversOf({ loadFacts }: RunningClients, seen: Seen): ServerUse[] {
  const zones = zonesFor([...new Set(seen.all.map(({ zone }) => zone))])
  return serversIn(loadFacts, { zones }, seen)
}

function isAtLimit(clients: RunningClients, seen: Seen): boolean {
  return serversOf(clients, seen).some(
    ({ used, limitCores = Infinity }) => (used?.cores ?? 0) >= WHOLE_LIMIT * limitCores,
  )
}

function notCarried(clients: RunningClients, offered: number, seen: Seen): Error {
  const { fromNs, untilNs, all } = seen
  const served = all.filter(
    ({ outcome, doneNs }) => outcome === 'ok' && doneNs >= fromNs && doneNs < untilNs,
  )
  const rateOf = (count: number, maximumFractionDigits = 0): string =>
    ((count * SECOND_NS) / lengthOf(seen)).toLocaleString('en-US', { maximumFractionDigits })
  const figures = `${rateOf(countOf(served))} of ${offered.toLocaleString('en-US')} operations a second before any fault`
  const details =
    served.length === 0
      ? ''
      : `, and ${rateOf(promptIn(seen), 1)} within a second, where 99 % must be. The median latency was ${formatDuration(latencyMs(served, 0.5))}`
  const sentences = [
    `The database served ${figures}${details}.`,
    ...serverSentences(serversOf(clients, seen)),
    ...commonErrorsIn(clients.recordsSoFar().filter(({ dueNs }) => dueNs >= fromNs)),
  ]
  if (isTooMuch(clients, seen)) {
    return new AvailabilityError(
      ["Even all zones together can't carry the rate.", ...sentences].join(' '),
      {
        hint: 'Raise that CPU limit, or lower the rate. With a lower rate, --headroom finds what two zones carry.',
      },
    )
  }
  const wasReached = all.some(({ outcome }) => outcome === 'ok')
  const bottleneck = wasReached && bottleneckIn(clients.loadFacts.busy, seen)
  if (bottleneck)
    return new InconclusiveError(
      `The clients got answers to ${figures}${details}. That was while ${bottleneckText(bottleneck)}`,
    )
  return new InconclusiveError(sentences.join(' '), {
    hint: wasReached
      ? `Lower the rate, or give the servers more CPU or faster volumes. If they are idle, each write takes too long for the clients' connections: ${ownFile('docs/reference/clients.md')}`
      : 'Check the settings writesTo and readsFrom.',
  })
}

/** Whether the rate is certainly more than the servers' CPU limits allow, with nothing else broken. */
function isTooMuch(clients: RunningClients, seen: Seen): boolean {
  const { run, faultState } = clients.context
  const load = { ...clients.loadFacts, logged: clients.recordsSoFar() }
  // Nothing is broken yet, so even a long silence in busy time is only the backlog of the rate.
  const late: Figure = ({ logged, background, excusedNs }) =>
    shareIn(
      [...logged, ...background],
      seen,
      (one) => isLate(one) && excusedNs({ fromNs: one.dueNs, untilNs: one.dueNs + 1 }) === 0,
    )
  return (
    !run.options.accept?.includes(LOAD_NOT_CARRIED) &&
    !faultState.caused.some(({ awaitsHeal }) => awaitsHeal) &&
    isAtLimit(clients, seen) &&
    judgeLimit(load, late, MOST_LATE).verdict === 'false'
  )
}
