import { AvailabilityError, InconclusiveError, PreflightError } from '../../../base/model/errors.ts'
import { MOST_RATE_PER_CLIENT, MOST_RATE_WITH_RECEIPTS } from '../../../base/model/rate-limits.ts'
import type { ServerUse } from '../../../base/model/server-use.ts'
import { ownFile } from '../../../base/std/installation.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { serverSentences } from '../../../base/wording/server-limits.ts'
import { commonErrorsIn } from '../../../verdict/checkers/common-errors.ts'
import { LOAD_NOT_CARRIED } from '../../../verdict/goals.ts'
import { countOf } from '../../../verdict/judge/counting.ts'
import { MOST_LATE } from '../../../verdict/checkers/limits.ts'
import {
  isLate,
  latencyMs,
  type Operation,
  shareIn,
  zonesFor,
} from '../../../verdict/judge/carried.ts'
import { compare, type Figure, judgeLimit } from '../../../verdict/judge/limit.ts'
import { bottleneckIn, bottleneckText } from '../../../verdict/judge/own-trouble.ts'
import { serversIn } from '../../../verdict/judge/server-use.ts'
import type { ScenarioContext } from '../context.ts'
import { setupOf } from '../deployment/read-setup.ts'
import type { CheckedClients } from './checked-clients.ts'
import type { LoadParams } from './clients-options.ts'

/** The setting `rate`, in operations a second. */
export interface StatedRate {
  readonly total: number
  readonly perZone: number
}

/** A database must carry the rate for so long before a fault. */
const CARRIED_SECONDS = 10
/** By then, each prompt answer has been reported. */
const REPORTED_AFTER_SECONDS = 3
const CARRIED_WITHIN_MS = 50_000
/** A server that the run has just started may need all its CPU time to warm up, so it gets this much more. */
const WARM_WITHIN_MS = 130_000
/** A server that uses this share of its CPU limit can do no more. */
const WHOLE_LIMIT = 0.9

/** The rate of the scenario's database, unless the clients have their own. Each zone sends an equal share. */
export function statedRateOf(
  { run, state }: ScenarioContext,
  { ratePerSecond }: LoadParams,
): StatedRate | undefined {
  const total = run.options.rates?.[setupOf(state.file)]
  if (total === undefined || ratePerSecond !== undefined) return undefined
  return { total, perZone: total / run.target.zones.length }
}

/**
 * The most that one of so many zones has to send, which is when another one is lost.
 *
 * @param isStated whether the rate is a stated one, which the pods of a zone can share
 * @throws PreflightError if that is more than a client can send
 */
export function peakRateOf(perZone: number, clients: number, isStated = false): number {
  const peak = (perZone * clients) / Math.max(1, clients - 1)
  if (isStated || peak <= MOST_RATE_PER_CLIENT) return peak
  throw new PreflightError(
    `After the loss of a zone, each client would have to send ${Math.ceil(peak)} operations a second, but it can send only ${MOST_RATE_PER_CLIENT}.`,
    { hint: 'Lower the rate.' },
  )
}

/** @throws PreflightError if a team's load would give more receipts than zonefall can look for */
export function refuseRateOfReceipts(rate: StatedRate | undefined): void {
  if (!rate || rate.total <= MOST_RATE_WITH_RECEIPTS) return
  throw new PreflightError(
    `With a load of your own, the rate can be at most ${MOST_RATE_WITH_RECEIPTS} operations a second, and it is ${rate.total}.`,
    { hint: 'Lower the rate, or use statements in place of the load.' },
  )
}

type RunningClients = Required<
  Pick<CheckedClients, 'context' | 'nowNs' | 'recordsSoFar' | 'loadFacts'>
>

/**
 * Waits until the database answers nearly all operations promptly. It returns at once without a stated rate.
 *
 * @throws AvailabilityError if it doesn't although a server uses its whole CPU limit, or else InconclusiveError
 */
export async function untilCarried(clients: RunningClients): Promise<void> {
  const { statedRate } = clients.loadFacts
  if (statedRate === undefined) return
  const step = {
    subject: 'clients',
    text: `wait until the database carries ${statedRate} operations a second`,
  }
  await clients.context.run.timeline.span('step', step, () => awaitRate(clients, statedRate))
}

async function awaitRate(clients: RunningClients, offered: number): Promise<void> {
  const look = (): { fromNs: number; untilNs: number; all: readonly Operation[] } => {
    const untilNs = (Math.floor(clients.nowNs() / 1e9) - REPORTED_AFTER_SECONDS) * 1e9
    const all = [...clients.recordsSoFar(), ...clients.loadFacts.background]
    return { fromNs: untilNs - CARRIED_SECONDS * 1e9, untilNs, all }
  }
  const promptIn = ({ all, ...span }: ReturnType<typeof look>): number => {
    const { due, bad } = shareIn(all, span, isLate)
    return due - bad
  }
  const isCarried = (seen: ReturnType<typeof look>): boolean => {
    // The background load has only reported operations, and the edge of the time may cut one off.
    const late = 1 - (promptIn(seen) + 1) / (offered * CARRIED_SECONDS)
    return seen.fromNs >= 0 && compare({ best: late, worst: late }, MOST_LATE) === 'true'
  }
  const wait = {
    what: 'the database to carry the rate',
    budget: 'clientsServed',
    budgetMs: CARRIED_WITHIN_MS,
    intervalMs: 1000,
  } as const
  const serversOf = (seen: ReturnType<typeof look>): ServerUse[] => {
    const zones = zonesFor([...new Set(seen.all.map(({ zone }) => zone))])
    return serversIn(clients.loadFacts, { zones }, seen)
  }
  const isAtLimit = (seen: ReturnType<typeof look>): boolean =>
    serversOf(seen).some(
      ({ used, limitCores = Infinity }) => (used?.cores ?? 0) >= WHOLE_LIMIT * limitCores,
    )
  const { run, state, faultState } = clients.context
  let last = await pollOrLast(wait, look, isCarried)
  if (!isCarried(last) && isAtLimit(last) && state.deployment?.owned)
    last = await pollOrLast({ ...wait, budgetMs: WARM_WITHIN_MS }, look, isCarried)
  if (isCarried(last)) return
  const { fromNs, untilNs, all } = last
  const served = all.filter(
    ({ outcome, doneNs }) => outcome === 'ok' && doneNs >= fromNs && doneNs < untilNs,
  )
  const rateOf = (some: typeof served): string =>
    Math.round(countOf(some) / CARRIED_SECONDS).toLocaleString('en-US')
  const figures = `${rateOf(served)} of ${offered.toLocaleString('en-US')} operations a second before any fault`
  const details =
    served.length === 0
      ? ''
      : `, and ${(promptIn(last) / CARRIED_SECONDS).toLocaleString('en-US')} within a second, where 99 % must be. The median latency was ${formatDuration(latencyMs(served, 0.5))}`
  const errors = commonErrorsIn(clients.recordsSoFar().filter(({ dueNs }) => dueNs >= fromNs))
  const bottleneck = served.length > 0 && bottleneckIn(clients.loadFacts.busy, last)
  if (bottleneck)
    throw new InconclusiveError(
      `The clients got answers to ${figures}${details}. That was while ${bottleneckText(bottleneck)}`,
    )
  const servers = serverSentences(serversOf(last))
  const sentences = [`The database served ${figures}${details}.`, ...servers, ...errors]
  const load = { ...clients.loadFacts, logged: clients.recordsSoFar() }
  const late: Figure = (one) => shareIn([...one.logged, ...one.background], last, isLate)
  const mustCarry =
    !run.options.accept?.includes(LOAD_NOT_CARRIED) &&
    !faultState.caused.some(({ awaitsHeal }) => awaitsHeal)
  if (mustCarry && isAtLimit(last) && judgeLimit(load, late, MOST_LATE).verdict === 'false') {
    throw new AvailabilityError(
      ["Even all zones together can't carry the rate.", ...sentences].join(' '),
      {
        hint: 'Raise that CPU limit, or lower the rate. With a lower rate, --headroom finds what two zones carry.',
      },
    )
  }
  throw new InconclusiveError(sentences.join(' '), {
    hint:
      served.length === 0
        ? 'Check the settings writesTo and readsFrom.'
        : `Lower the rate, or give the servers more CPU or faster volumes. If they are idle, each write takes too long for the clients' connections: ${ownFile('docs/guides/real-load.md')}`,
  })
}
