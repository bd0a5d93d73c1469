import { isDrop, LONG_RETRIES, pauseAfterMs, RETRIES } from '../../base/std/drops.ts'
import { betweenCommands } from '../../base/std/command-state.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import { valueAt } from '../../base/std/fields.ts'
import type { SdkError } from './momentary.ts'

interface Token {
  getRetryCount(): number
  getRetryDelay(): number
  /** When the first try failed, by `performance.now()`. */
  readonly sinceMs?: number
  /** Whether an earlier try has told the SDK the time at AWS. */
  readonly knowsTime?: boolean
}

interface Failure {
  readonly errorType: string
  readonly error?: SdkError
  readonly retryAfterHint?: Date
}

/** The SDK's `RetryStrategyV2`. */
export interface RetryStrategy {
  acquireInitialRetryToken(): Promise<Token>
  refreshRetryTokenForRetry(token: Token, failure: Failure): Promise<Token>
  recordSuccess(): void
}

export const MAX_ATTEMPTS = LONG_RETRIES + 1
/** For an endpoint that has never answered. */
const FEW_RETRIES = 3
const LONGEST_PAUSE_MS = 10_000

const answered = new Set<string | undefined>()
betweenCommands(() => answered.clear())

/**
 * Repeats what the SDK repeats, but with the pauses of the calls to Kubernetes. The SDK's own pauses
 * bridge less than a second, and its quota of retries is spent by a few calls at once.
 */
export function retryStrategy(endpoint: string | undefined): RetryStrategy {
  const retriesFor = ({ errorType, error }: Failure): number => {
    if (errorType === 'THROTTLING') return LONG_RETRIES
    if (errorType !== 'TRANSIENT') return 0
    if (answered.has(endpoint)) return LONG_RETRIES
    return isDrop(error) || (error && '$fault' in error) ? RETRIES : FEW_RETRIES
  }
  return {
    acquireInitialRetryToken: () => Promise.resolve(tokenOf(0, 0)),
    refreshRetryTokenForRetry: async (token, failure) => {
      const attempt = token.getRetryCount() + 1
      const { sinceMs = performance.now() } = token
      const isOver = performance.now() - sinceMs > BUDGETS.apiAway
      const knowsTime = token.knowsTime || failure.error?.$metadata?.clockSkewCorrected === true
      const isFinal = await isFinalDespiteClock(failure, token)
      if (isOver || isFinal || attempt > retriesFor(failure)) throw new Error('No try is left.')
      const askedMs = (failure.retryAfterHint?.getTime() ?? 0) - Date.now()
      const pauseMs = Math.max(pauseAfterMs(attempt), Math.min(askedMs, LONGEST_PAUSE_MS))
      return { ...tokenOf(attempt, pauseMs), sinceMs, knowsTime }
    },
    recordSuccess: () => void answered.add(endpoint),
  }
}

/**
 * While our clock is four minutes or more off, the SDK marks every refusal as transient. Only a
 * refused signature is worth a second try. The mark is removed, or waits and undos would repeat too.
 */
async function isFinalDespiteClock(
  { errorType, error }: Failure,
  { knowsTime }: Token,
): Promise<boolean> {
  if (errorType !== 'TRANSIENT' || !error?.$metadata?.clockSkewCorrected) return false
  const { isClockSkewError, isTransientError } = await import('@smithy/core/retry')
  Reflect.deleteProperty(error.$metadata, 'clockSkewCorrected')
  return !isTransientError(error) && (knowsTime === true || !isClockSkewError(error))
}

function tokenOf(count: number, pauseMs: number): Token {
  return { getRetryCount: () => count, getRetryDelay: () => pauseMs }
}

/** Whether AWS refused a call only when it was repeated. Its first try may then have made the change. */
export function wasRepeated(error: unknown): boolean {
  return Number(valueAt(error, '$metadata.attempts')) > 1
}
