import { DEFAULT_RATE_PER_ZONE } from '../../base/model/rate.ts'
import { estimateRunTime, setupOfId } from '../../base/model/run-time.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'

/** The load on one setup with a stated rate. The sizes are estimates for zonefall's own rows. */
export interface PlannedRate {
  readonly setup: string
  readonly perSecond: number
  /** Requests, answers and replication. */
  readonly crossZoneGib: number
  /** What each server stores of it, with its logs. */
  readonly storedGib: number
  /** The smallest of the servers' volumes. Absent if the run makes none. */
  readonly volumeGib?: number
}

const BYTES_PER_OPERATION = { crossZone: 1000, stored: 500 } as const
/** A volume also holds the server's own files. */
const USABLE_SHARE = 0.7

/** @param volumesOf the sizes of a setup's volumes, in GiB */
export function planRates(
  rates: Readonly<Record<string, number>>,
  running: readonly ScenarioInfo[],
  volumesOf: (setup: string) => readonly number[],
): PlannedRate[] {
  return Object.entries(rates).flatMap(([setup, perSecond]) => {
    const own = running.filter(({ id }) => setupOfId(id) === setup)
    if (own.length === 0) return []
    const gibOf = (bytes: number): number =>
      (estimateRunTime(own).onAwsSeconds * perSecond * bytes) / 2 ** 30
    const volumes = volumesOf(setup)
    return {
      setup,
      perSecond,
      crossZoneGib: gibOf(BYTES_PER_OPERATION.crossZone),
      storedGib: gibOf(BYTES_PER_OPERATION.stored),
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
  return rates.flatMap(({ setup, perSecond, crossZoneGib, storedGib, volumeGib }) => {
    const least = zones * DEFAULT_RATE_PER_ZONE
    const rate = perSecond.toLocaleString('en-US')
    const stored = `Each server stores up to about ${gibText(storedGib)} of them, or more with larger rows of your own.`
    const usd = Math.max(0.01, crossZoneGib * crossZoneUsd).toFixed(2)
    return [
      `The clients of ${setup} send ${rate} operations a second in all${perSecond < least ? `, but ${least} in a trial` : ''}. That is about ${gibText(crossZoneGib)} between zones, or ${usd} USD on AWS.`,
      `${stored} ${fitText(storedGib, volumeGib)}`,
    ]
  })
}

function fitText(storedGib: number, volumeGib: number | undefined): string {
  if (volumeGib === undefined) return 'Check that its volumes have room for that.'
  if (storedGib <= USABLE_SHARE * volumeGib) return `That fits its volumes of ${volumeGib} GiB.`
  return `That may not fit its volumes of ${volumeGib} GiB. Give them ${Math.ceil(storedGib / USABLE_SHARE)} GiB, or lower the rate.`
}

function gibText(gib: number): string {
  return gib < 1 ? `${Math.ceil(gib * 1024)} MiB` : `${gib.toFixed(1)} GiB`
}
