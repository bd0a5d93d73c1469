import pRetry from 'p-retry'
import { explainApiError } from '../../cluster/kube/client/cluster.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { isCausedByErrno } from '../../base/std/errno.ts'
import { isMomentary, noteSeen, seenWith, WaitTimeoutError } from '../../base/std/poll.ts'

const LOOK_EVERY_MS = 1000
/** Interval at which users hear that something is still not done. */
const TELL_EVERY_MS = 60_000
const MAX_PAUSE_MS = 10_000

export interface Patience {
  readonly kind: TargetDescription['kind']
  /** Ends the attempts. The operations in `work` should obey it too. */
  readonly signal: AbortSignal
  /** On the clock of `performance.now()`. After this time there is only one attempt. */
  readonly untilMs: number
  /** Called at once, and then each minute, with the reason why it is not done yet. */
  readonly tell: (why: string) => void
}

/**
 * Repeats an operation while it fails only temporarily. The operation must be harmless if it is
 * done twice.
 *
 * @throws its error if that is permanent; the signal's reason if aborted
 */
export async function untilDone(
  work: () => Promise<void>,
  { kind, signal, untilMs, tell }: Patience,
): Promise<void> {
  let toldMs = -Infinity
  const isWorthwhile = (error: unknown): boolean => {
    if (!isNotYet(error, kind)) return false
    if (performance.now() - toldMs >= TELL_EVERY_MS) {
      toldMs = performance.now()
      tell(explainApiError(error))
    }
    return true
  }
  // Waits ignore such errors and continue by themselves.
  const look = setInterval(() => isWorthwhile(seenWith(signal)), LOOK_EVERY_MS)
  try {
    await pRetry(work, {
      signal,
      retries: Infinity,
      maxTimeout: MAX_PAUSE_MS,
      maxRetryTime: Math.max(0, untilMs - performance.now()),
      shouldRetry: ({ error }) => {
        noteSeen(signal, error)
        return isWorthwhile(error)
      },
    })
  } finally {
    clearInterval(look)
  }
}

/**
 * Whether a failed operation may succeed later without anybody's help. That is so after a lost
 * connection, throttling, a 5xx, or a wait that last saw one of these. A lab that is gone doesn't
 * come back.
 */
export function isNotYet(error: unknown, kind: TargetDescription['kind']): boolean {
  if (error instanceof WaitTimeoutError) return isNotYet(error.lastSeen, kind)
  return isMomentary(error) && !isLabGone(error, kind)
}

/**
 * Whether an error shows that the lab is gone. The lab's daemon listens for it, so they end
 * together.
 */
export function isLabGone(error: unknown, kind: TargetDescription['kind']): boolean {
  return kind === 'lab' && ['ECONNREFUSED', 'ENOENT'].some((code) => isCausedByErrno(error, code))
}
