import type { Client } from '@smithy/core/client'
import { textAt, valueAt } from '../../base/std/fields.ts'
import { addSecret } from '../../base/std/known-secrets.ts'
import { betweenCommands } from '../../base/std/command-state.ts'

/** One call to AWS. It has no parameter but ids, and no message, because those may quote secrets. */
export interface AwsCall {
  readonly startedAtEpochMs: number
  /** As the SDK names it: `EC2`, `AutoScaling`. */
  readonly service: string
  readonly action: string
  /** The instances, volume or group that the call names. */
  readonly resources?: readonly string[]
  readonly dryRun?: true
  /** With all attempts, and the pauses between them. */
  readonly durationMs: number
  /** 0 if nothing was sent, as without credentials. */
  readonly attempts: number
  /** The error codes of the attempts before the last. */
  readonly retriedAfter?: readonly string[]
  /** Of the last attempt; absent if AWS did not answer it. */
  readonly requestId?: string
  readonly errorCode?: string
}

type Listener = (call: AwsCall) => void

const ID_PARAMETERS = ['InstanceIds', 'InstanceId', 'VolumeId', 'AutoScalingGroupName'] as const

/** Commands that open no run would keep their calls without end. */
const MOST_UNCLAIMED = 1000

const unclaimed: AwsCall[] = []
let listener: Listener | undefined
betweenCommands(() => unclaimed.splice(0))

/**
 * Hands this process's calls to `next`, which must not throw. It first gets the calls that had no
 * listener, because a run makes its preflight checks before it has a folder.
 */
export function observeAwsCalls(next: Listener | undefined): void {
  listener = next
  if (next) for (const call of unclaimed.splice(0)) next(call)
}

function tell(call: AwsCall): void {
  if (listener) listener(call)
  else if (unclaimed.push(call) > MOST_UNCLAIMED) unclaimed.shift()
}

/** Makes a client report each call when it has ended. */
export function logCalls<Input extends object, Output extends object & { $metadata: object }>({
  middlewareStack,
}: Pick<Client<unknown, Input, Output, never>, 'middlewareStack'>): void {
  // For each call, the error code of each attempt; undefined for a success.
  const attemptsByCall = new WeakMap<object, (string | undefined)[]>()
  middlewareStack.add(
    (next, context) => async (call) => {
      const attempts: (string | undefined)[] = []
      attemptsByCall.set(context, attempts)
      const startedMs = performance.now()
      const end = (answer: unknown, errorCode?: string): void => {
        const requestId = textAt(answer, '$metadata.requestId')
        const retriedAfter = attempts.slice(0, -1).filter((code) => code !== undefined)
        tell({
          startedAtEpochMs: performance.timeOrigin + startedMs,
          service: (context.clientName ?? '').replace(/Client$/, ''),
          action: (context.commandName ?? '').replace(/Command$/, ''),
          ...parametersOf(call.input),
          durationMs: Math.round(performance.now() - startedMs),
          attempts: attempts.length,
          ...(retriedAfter.length > 0 && { retriedAfter }),
          ...(requestId !== undefined && { requestId }),
          ...(errorCode !== undefined && { errorCode }),
        })
      }
      try {
        const result = await next(call)
        end(result.output)
        return result
      } catch (error) {
        end(error, codeOf(error))
        throw error
      }
    },
    { name: 'logCalls', step: 'initialize', priority: 'high' },
  )
  // The SDK repeats this step for each attempt, and has signed the request by then.
  middlewareStack.add(
    (next, context) => async (call) => {
      // AWS quotes a session's token when it refuses a signature, and no variable need have it.
      const token = textAt(call.request, 'headers.x-amz-security-token')
      if (token !== undefined) addSecret(token)
      try {
        const result = await next(call)
        attemptsByCall.get(context)?.push(undefined)
        return result
      } catch (error) {
        attemptsByCall.get(context)?.push(codeOf(error))
        throw error
      }
    },
    { name: 'countAttempts', step: 'deserialize', priority: 'high' },
  )
}

function parametersOf(input: object): Pick<AwsCall, 'resources' | 'dryRun'> {
  const resources = ID_PARAMETERS.flatMap((name) => valueAt(input, name)).filter(
    (id) => typeof id === 'string',
  )
  return {
    ...(resources.length > 0 && { resources }),
    ...(valueAt(input, 'DryRun') === true && { dryRun: true }),
  }
}

/** The system's code, such as `ECONNRESET`. The SDK puts AWS's code into the error's name. */
function codeOf(error: unknown): string {
  return textAt(error, 'code') ?? textAt(error, 'name') ?? 'Error'
}
