import { sizeText } from '../../base/model/fill.ts'
import { SEARCH_MS } from '../../base/model/headroom.ts'
import { mostRateAt } from '../../base/model/rate-limits.ts'
import { DEFAULT_RATE_PER_ZONE } from '../../base/model/rate.ts'
import { estimateRunTime, setupOfId } from '../../base/model/run-time.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { formatDuration } from '../../base/std/text.ts'
import type { FillRoom } from '../preflight/fill-room.ts'
import type { RunOptions } from '../run/records.ts'

/** The load on one setup with a stated rate. The sizes are estimates for zonefall's own rows. */
export interface PlannedRate {
  readonly setup: string
  readonly perSecond: number
  /** Set if a scenario searches for headroom: the highest rate that it may send. The sizes allow for that. */
  readonly highestPerSecond?: number
  /** Requests, answers and replication. */
  readonly crossZoneGib: number
  /** What each server stores of it, with its logs. */
  readonly storedGib: number
  /** What the setting `size` takes before that, on the fullest server and on all together. */
  readonly filledGib?: number
  readonly filledInAllGib?: number
  /** The least room that a server has for its rows and logs. Absent if that is not known. */
  readonly volumeGib?: number
}

const GIB = 2 ** 30
const BYTES_PER_OPERATION = { crossZone: 1000, stored: 500 } as const
/** A volume also holds the server's own files. */
const USABLE_SHARE = 0.7

/** Three servers and their clients, as measured in docs/guides/real-load.md. */
const LAB_RATE_PER_CORE = 300
const SERVERS = 3

/**
 * @param volumesOf the room of each of a setup's servers, in GiB
 * @param fills by setup
 * @param allowed the rates that a consent allows, by setup
 */
export function planRates(
  { rates = {}, searches = [] }: Pick<RunOptions, 'rates' | 'searches'>,
  running: readonly ScenarioInfo[],
  volumesOf: (setup: string) => readonly number[],
  fills: ReadonlyMap<string, FillRoom | undefined> = new Map(),
  allowed: ReadonlyMap<string, number> = new Map(),
): PlannedRate[] {
  return Object.entries(rates).flatMap(([setup, perSecond]) => {
    const own = running.filter(({ id }) => setupOfId(id) === setup)
    if (own.length === 0) return []
    const searchSeconds = (own.filter(({ id }) => searches.includes(id)).length * SEARCH_MS) / 1000
    const highest = Math.max(
      perSecond,
      Math.min(mostRateAt(perSecond), allowed.get(setup) ?? Infinity),
    )
    const operations =
      estimateRunTime(own).onAwsSeconds * perSecond + searchSeconds * (highest - perSecond)
    const gibOf = (bytes: number): number => (operations * bytes) / GIB
    const volumes = volumesOf(setup)
    const filled = fills.get(setup)
    return {
      setup,
      perSecond,
      ...(searchSeconds > 0 && { highestPerSecond: highest }),
      crossZoneGib: gibOf(BYTES_PER_OPERATION.crossZone),
      storedGib: gibOf(BYTES_PER_OPERATION.stored),
      ...(filled && { filledGib: filled.onServer / GIB, filledInAllGib: filled.inAll / GIB }),
      ...(volumes.length > 0 && { volumeGib: Math.min(...volumes) }),
    }
  })
}

/** @param crossZoneUsd the price of a GiB between zones on AWS */
export function notesOnRates(
  rates: readonly PlannedRate[],
  zones: number,
  crossZoneUsd: number,
): string[] {
  return rates.flatMap((planned) => {
    const { setup, perSecond, highestPerSecond, crossZoneGib, storedGib } = planned
    const search =
      highestPerSecond === undefined
        ? ''
        : ` The search for headroom raises that to at most ${highestPerSecond.toLocaleString('en-US')}, for up to ${formatDuration(SEARCH_MS)}.`
    const least = zones * DEFAULT_RATE_PER_ZONE
    const rate = perSecond.toLocaleString('en-US')
    const stored = `Each server stores up to about ${sizeText(storedGib * GIB)} of them, or more with larger rows of your own.`
    const usd = Math.max(0.01, crossZoneGib * crossZoneUsd).toFixed(2)
    return [
      `The clients of ${setup} send ${rate} operations a second in all${perSecond < least ? `, but ${least} in a trial` : ''}.${search} That is ${search && 'up to '}about ${sizeText(crossZoneGib * GIB)} between zones, or ${usd} USD on AWS.`,
      `${stored} ${fitText(planned)}`,
    ]
  })
}

/** What this machine may be too small for. */
export function notesOnLabRates(
  rates: readonly PlannedRate[],
  { cores, freeGib }: { readonly cores: number; readonly freeGib: number },
): string[] {
  return rates.flatMap(({ setup, perSecond, storedGib, filledInAllGib = 0 }) => {
    const [most, gib] = [cores * LAB_RATE_PER_CORE, SERVERS * storedGib + filledInAllGib]
    return [
      perSecond > most &&
        `The lab on this machine carries about ${most.toLocaleString('en-US')} operations a second, so the verdict on ${setup} will probably be unknown.`,
      gib > freeGib &&
        `The servers of ${setup} may store ${sizeText(gib * GIB)}, but the lab's disk has only ${sizeText(freeGib * GIB)} free.`,
    ].filter((note) => note !== false)
  })
}

function fitText({ storedGib, filledGib, volumeGib }: PlannedRate): string {
  if (volumeGib === undefined) return 'Check that its volumes have room for that.'
  const neededGib = Math.ceil(storedGib / USABLE_SHARE + (filledGib ?? 0))
  const that = filledGib === undefined ? 'That' : 'Together with the filled rows, that'
  if (neededGib <= volumeGib) return `${that} fits its volumes of ${volumeGib} GiB.`
  return `${that} may not fit its smallest volume, of ${volumeGib} GiB. Give it ${neededGib} GiB, or lower the rate.`
}
