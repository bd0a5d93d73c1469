import type { Headroom, Search } from '../../../../base/model/headroom.ts'
import type { OperationRecord } from '../../../../base/model/operation.ts'
import type { BusySpan, Counted } from '../../../../base/model/rate.ts'
import type { ServerSpan } from '../../../../base/model/server-use.ts'
import type { LoadRecord } from '../../../../verdict/judge/cases.ts'
import { runSearch, type SearchPlan, type SearchSite } from '../run-search.ts'

const S = 1e9
const ZONES = ['b', 'c'] as const
/** The second of the load at which the search begins. */
export const BEGIN = 100

/** One second of the load. */
export interface Second {
  readonly at: number
  readonly rate: number
  /** For how many seconds the rate has been the same. */
  readonly since: number
}

/** A database without zone a. */
export interface Model {
  /** The most operations that it answers promptly in this second. */
  readonly capacity: (second: Second) => number
  readonly latencyMs?: (second: Second) => number
  /** The share of the background load that the clients really send. */
  readonly sentShare?: (second: Second) => number
  readonly isHostBusy?: (second: Second) => boolean
  readonly isStale?: (second: Second) => boolean
  readonly hasNoCpuLimit?: true
  readonly isNeverThrottled?: true
  readonly faultEndsAt?: number
  readonly isUnreachable?: (rate: number) => boolean
  /** Set if the clients never get the order to end a surge. */
  readonly missesEnd?: true
}

export interface ModelResult extends Headroom {
  readonly search: Search
  readonly seconds: readonly Second[]
  /** The rate that each order to the clients has asked for. */
  readonly orders: readonly number[]
  readonly stories: readonly string[]
}

/** Runs a search at a stated rate of 300, on a virtual clock. */
export async function searchOn(model: Model, plan: Partial<SearchPlan> = {}): Promise<ModelResult> {
  const { statedRate = 300 } = plan
  const seconds: Second[] = []
  const orders: number[] = []
  const stories: string[] = []
  const load = { logged: [], background: [], busy: [], servers: [] } as MutableLoad
  let surge = { perSecond: 0, fromNs: 0, untilNs: 0 }
  let nowNs = 0
  const sleep = (ms: number): Promise<void> => {
    nowNs += ms * 1e6
    for (let at = seconds.length; (at + 1) * S <= nowNs; at += 1) {
      const isSurging = at * S >= surge.fromNs && at * S < surge.untilNs
      const rate = statedRate + (isSurging ? surge.perSecond : 0)
      const last = seconds.at(-1)
      const second = { at, rate, since: last?.rate === rate ? last.since + 1 : 0 }
      seconds.push(second)
      live(model, second, load)
    }
    return Promise.resolve()
  }
  const site: SearchSite = {
    nowNs: () => nowNs,
    sleep,
    load: (): LoadRecord => ({ ...load, statedRate, sharesCores: true }),
    background: () => load.background,
    surge(perSecond, span) {
      orders.push(statedRate + perSecond)
      surge = { perSecond, ...span }
      return Promise.resolve(!model.isUnreachable?.(statedRate + perSecond))
    },
    endSurge() {
      orders.push(statedRate)
      if (!model.missesEnd) surge = { ...surge, untilNs: 0 }
      return Promise.resolve(!model.missesEnd)
    },
    hasFaultEnded: () => nowNs >= (model.faultEndsAt ?? Infinity) * S,
    story: (text) => void stories.push(text),
  }
  await sleep(BEGIN * 1000)
  const whole = { ...defaultPlan(statedRate), ...plan }
  const kept: Search[] = []
  await runSearch(site, whole, (search) => kept.push(search))
  const [search] = kept
  if (!search?.headroom) throw new Error('The search has kept no result.')
  return { ...search.headroom, search, seconds, orders, stories }
}

function defaultPlan(statedRate: number): SearchPlan {
  return {
    zones: ZONES,
    lostZones: ['a'],
    statedRate,
    highestPerSecond: { value: 9000, why: 'That is all.' },
    endNs: { value: Infinity, why: 'The fault must end.' },
    msForAWrite: () => 12,
  }
}

interface MutableLoad {
  logged: OperationRecord[]
  background: Counted[]
  busy: BusySpan[]
  servers: ServerSpan[]
}

/** Each zone logs a write and a read, and counts the rest. What exceeds the capacity takes two seconds. */
function live(model: Model, second: Second, load: MutableLoad): void {
  const { at, rate } = second
  const [dueNs, span] = [at * S, { fromNs: at * S, untilNs: (at + 1) * S }]
  const lateShare = Math.min(1, Math.max(0, 5 * (1 - model.capacity(second) / rate)))
  const promptNs = (model.latencyMs?.(second) ?? 2) * 1e6
  for (const zone of ZONES) {
    const one = { zone, kind: 'insert', outcome: 'ok', dueNs } as const
    const doneNs = dueNs + (lateShare > 0.5 ? 2 * S : promptNs)
    const write = { ...one, index: at, process: zone, key: `${at}`, sentNs: dueNs, doneNs }
    const read = {
      ...write,
      kind: 'read-set',
      ...(model.isStale?.(second) && { stale: true as const }),
    } as const
    load.logged.push(write, read)
    const count = (rate / ZONES.length - 2) * (model.sentShare?.(second) ?? 1)
    load.background.push({ ...one, doneNs: dueNs + promptNs, count: count * (1 - lateShare) })
    if (lateShare > 0)
      load.background.push({ ...one, doneNs: dueNs + 2 * S, count: count * lateShare })
  }
  if (model.isHostBusy?.(second)) load.busy.push({ of: 'host', ...span })
  const throttled = lateShare > 0 && !model.isNeverThrottled ? 10 : 0
  const used = { cores: rate / 1000, periods: 10, throttled, bytes: 0 }
  const allowed = model.hasNoCpuLimit ? { requestCores: 0.5 } : { limitCores: 2 }
  load.servers.push({ pod: 'db-1', zone: 'b', ...span, ...allowed, used })
}
