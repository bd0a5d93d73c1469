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
const UNREACHABLE = ['ECONNREFUSED', 'ENETUNREACH', 'EHOSTUNREACH']

/** Whether a connection broke, or the name server was away. */
export function isDrop(error: unknown): boolean {
  return BROKEN.some((code) => isCausedByErrno(error, code))
}

/** Whether no connection could be made. That is a drop only for a server that has answered before. */
export function isUnreachable(error: unknown): boolean {
  return UNREACHABLE.some((code) => isCausedByErrno(error, code))
}

/**
 * Repeats `work`, which must be harmless if it is done twice, while its connection is the problem.
 *
 * @throws the last try's error
 */
export function despiteDrops<T>(
  work: (attempt: number) => Promise<T>,
  isDropped: (error: Error) => boolean,
): Promise<T> {
  return pRetry(work, {
    retries: LONG_RETRIES,
    minTimeout: pauseAfterMs(1),
    maxTimeout: pauseAfterMs(LONG_RETRIES),
    signal: deadlineSignal(),
    shouldRetry: ({ error }) => isDropped(error),
  })
}
