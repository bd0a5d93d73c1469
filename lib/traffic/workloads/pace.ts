import type { Client } from '../../base/model/operation.ts'
import type { Random } from '../../base/std/random.ts'

export const NS_PER_MS = 1_000_000
export const NS_PER_SECOND = 1e9

/** Options that every workload has. */
export interface LoadOptions {
  readonly seed: string
  /**
   * The clients, with one schedule each; the same clients in the same order give the same bytes.
   */
  readonly clients: readonly Client[]
  /** The time during which operations are due, from 0. */
  readonly durationMs: number
  /** Operations per second and client. Low by default: the checks are about loss, not throughput. */
  readonly ratePerSecond?: number
  /**
   * The share of reads that go to the server that takes writes, during the load. Set it where
   * replicas may lag; otherwise 0. The reads at the end then all go to that server. See
   * `PlannedOperation.latest`.
   */
  readonly latestShare?: number
}

/** Operations per second and client; with a client in each of three zones that is 30. */
export const DEFAULT_RATE_PER_SECOND = 10

/**
 * The times at which a client's operations are due. This is an open loop: operation i is due at
 * `start + i / rate`, no matter how the earlier ones ended. The clients' times are spread over one
 * interval, so that they don't all send at once.
 *
 * @throws RangeError on a rate or duration that isn't positive, or two clients with one name
 */
export function dueTimesNs(options: LoadOptions, client: Client): number[] {
  const { clients, durationMs, ratePerSecond = DEFAULT_RATE_PER_SECOND } = options
  if (!(ratePerSecond > 0 && durationMs > 0)) {
    throw new RangeError(
      `A load needs a positive rate and duration, not ${ratePerSecond} per second for ${durationMs} ms.`,
    )
  }
  if (new Set(clients.map(({ process }) => process)).size < clients.length) {
    throw new RangeError('Each client of a load needs a process name of its own.')
  }
  const turn = clients.indexOf(client) / clients.length
  const intervalNs = NS_PER_SECOND / ratePerSecond
  const count = Math.max(0, Math.ceil((durationMs * NS_PER_MS) / intervalNs - turn))
  return Array.from({ length: count }, (_, i) => Math.floor((i + turn) * intervalNs))
}

/** Whether a read is one of the latest state. Draws nothing if there are none. */
export function drawLatest({ latestShare = 0 }: LoadOptions, random: Random): { latest?: true } {
  return latestShare > 0 && random.next() < latestShare ? { latest: true } : {}
}

/**
 * The indexes of a client's reads. Each run of `1 / share` operations has one, at a random place.
 * At a fixed place, all reads could reach the same one of the servers that a driver takes in turn.
 * Drawn one by one, they would pause for many seconds now and then, which lengthens an outage.
 */
export function drawReads(operations: number, share: number, random: Random): Set<number> {
  const startOf = (run: number): number => Math.round(run / share)
  return new Set(
    Array.from(
      { length: Math.ceil(operations * share) },
      (_, run) => startOf(run) + random.int(startOf(run + 1) - startOf(run)),
    ),
  )
}
