import type { Client } from '@smithy/core/client'
import { isServerError, isThrottlingError, isTransientError } from '@smithy/core/retry'
import { isCredentialsError } from './credentials-error.ts'

/** Calls that change nothing, so that they can be repeated without harm. */
const READS = /^(Describe|Get|List)/

/**
 * Makes a client mark the errors that say nothing about the call itself: no connection, throttling,
 * 5xx. They come after the client's own few attempts. All get `isMomentary`. Those of reads also
 * get `isTransient`, which makes `poll` go on. Missing credentials get only `isMomentary`: an undo
 * can wait until somebody has logged in again, but a person who starts a run must be told at once.
 */
export function markMomentary<Input extends object, Output extends object & { $metadata: object }>({
  middlewareStack,
}: Pick<Client<unknown, Input, Output, never>, 'middlewareStack'>): void {
  middlewareStack.add(
    (next, { commandName = '' }) =>
      async (call) => {
        try {
          return await next(call)
        } catch (error) {
          if (isSdkError(error) && saysNothing(error)) {
            const isTransient = READS.test(commandName) && !isCredentialsError(error)
            Object.assign(error, { isMomentary: true, isTransient })
          }
          throw error
        }
      },
    { name: 'markMomentary', step: 'initialize', priority: 'high' },
  )
}

export type SdkError = Parameters<typeof isTransientError>[0]

function isSdkError(error: unknown): error is SdkError {
  return error instanceof Error
}

function saysNothing(error: SdkError): boolean {
  return (
    isTransientError(error) ||
    isThrottlingError(error) ||
    isServerError(error) ||
    isCredentialsError(error)
  )
}
