import { setTimeout as delay } from 'node:timers/promises'
import pRetry from 'p-retry'
import { BUDGETS } from './budgets.ts'
import { deadlineSignal } from './deadline.ts'
import { isCausedByErrno } from './errno.ts'

/** After a server's own error, six tries bridge 9 s. */
export const RETRIES = 5
/** After a drop or throttling, ten tries bridge 28 s. */
export const LONG_RETRIES = 9

/** @param attempt the number of the try that has just failed, from 1 */
export function pauseAfterMs(attempt: number): number {
  return BUDGETS.firstRetry * 2 ** (Math.min(attempt, RETRIES) - 1)
}

const BROKEN = ['ECONNRESET', 'EPIPE', 'ETIMEDOUT', 'UND_ERR_SOCKET', 'EAI_AGAIN']
const UNREACHABLE = ['ECONNREFUSED', 'ENETUNREACH', 'EHOSTUNREACH', 'ENOTFOUND']

/** Whether a connection broke, or the name server was away. */
export function isDrop(error: unknown): boolean {
  return BROKEN.some((code) => isCausedByErrno(error, code))
}

/** Whether no connection could be made, so that the server has certainly got nothing. */
export function isUnreachable(error: unknown): boolean {
  return UNREACHABLE.some((code) => isCausedByErrno(error, code))
}

const UNTRUSTED = [
  'ERR_TLS_CERT_ALTNAME_INVALID',
  'CERT_HAS_EXPIRED',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]

/** Whether the server has answered with a certificate that another try won't make valid. */
export function isUntrusted(error: unknown): boolean {
  return UNTRUSTED.some((code) => isCausedByErrno(error, code))
}

/** How long to go on after one failure. */
export interface Patience {
  /** No try begins later than this after the first failure; default: the budget `apiAway`. */
  readonly forMs?: number
  /** Default: `LONG_RETRIES`. */
  readonly retries?: number
  /** The pause that the server has asked for. */
  readonly pauseMs?: number
}

/**
 * The one loop that repeats calls through the API server. Don't wrap it in another.
 *
 * @param judge says whether another try is harmless and may help
 * @param signal ends the tries, as the `Deadline` does
 * @throws the last try's error
 */
export function despiteDrops<T>(
  work: (attempt: number) => Promise<T>,
  judge: (error: Error) => boolean | Patience,
  signal?: AbortSignal,
): Promise<T> {
  const over = AbortSignal.any([signal ?? [], deadlineSignal() ?? []].flat())
  let sinceMs: number | undefined
  return pRetry(work, {
    retries: Infinity,
    // The pause depends on the answer, so `shouldRetry` makes it.
    minTimeout: 0,
    shouldRetry: ({ error, attemptNumber }) => {
      const patience = judge(error)
      if (patience === false) return false
      const {
        forMs = BUDGETS.apiAway,
        retries = LONG_RETRIES,
        pauseMs = 0,
      } = patience === true ? {} : patience
      // A long command may have run well until just now.
      sinceMs ??= performance.now()
      const waitMs = Math.max(pauseMs, pauseAfterMs(attemptNumber))
      if (attemptNumber > retries || performance.now() + waitMs > sinceMs + forMs) return false
      return delay(waitMs, true, { signal: over }).catch(() => false)
    },
  })
}
