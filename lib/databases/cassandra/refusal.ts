import type { ScenarioControl } from '../../runner/worker/conduct.ts'
import { CqlError, type Refusal } from './driver/pod-session.ts'
import { AvailabilityError } from '../../base/model/errors.ts'
import { inTime, poll } from '../../base/std/poll.ts'
import { conclude } from '../../runner/scenario/checks.ts'

/**
 * Runs requests that the database should serve. If it refuses one because too few replicas are up,
 * the check fails. After a lost connection, lasting time-outs or any other error, the verdict is unknown.
 *
 * @param requests may be repeated, so a write needs a timestamp of its own or a fixed value
 * @param check name for reports: `reads back`
 * @throws AvailabilityError for Unavailable; InconclusiveError for any other failure
 */
export async function served<T>(
  control: Pick<ScenarioControl, 'evidence'>,
  check: string,
  requests: () => Promise<T>,
): Promise<T> {
  try {
    return await despiteTimeouts(requests)
  } catch (error) {
    if (!(error instanceof CqlError)) throw error
    const { message, refusal } = error
    const isRefused = refusal === 'unavailable'
    conclude(control, check, AvailabilityError, {
      wrong: isRefused ? [message] : [],
      unknown: isRefused ? [] : [message],
      summary: '',
      data: { refusal },
    })
    throw error
  }
}

/**
 * A coordinator asks a replica that has just died until gossip marks it down, which takes about 20 s.
 * Until then, a request may time out although enough replicas are up.
 */
async function despiteTimeouts<T>(requests: () => Promise<T>): Promise<T> {
  let timeout: CqlError | undefined
  const attempt = async (): Promise<{ readonly value: T } | undefined> => {
    try {
      return { value: await requests() }
    } catch (error) {
      if (!(error instanceof CqlError) || error.refusal !== 'timeout') throw error
      timeout = error
      return undefined
    }
  }
  const wait = { what: 'a request at which no replica is silent', budget: 'stateVisible' } as const
  const answer =
    (await attempt()) ??
    (await inTime(
      poll(wait, async () => {
        const value = await attempt()
        return value ? { done: true, value } : { done: false, seen: timeout?.message }
      }),
    ))
  if (!answer) throw timeout
  return answer.value
}

/** The outcome of a request. `none` means that it succeeded. */
export interface Outcome {
  readonly refusal: Refusal | 'none'
  readonly message: string
}

/** Makes a request that the database may refuse. */
export async function outcomeOf(request: () => Promise<void>): Promise<Outcome> {
  try {
    await request()
    return { refusal: 'none', message: '' }
  } catch (error) {
    if (!(error instanceof CqlError)) throw error
    return { refusal: error.refusal, message: error.message }
  }
}
