import type { ScenarioControl } from '../../runner/worker/conduct.ts'
import { CqlError, type Refusal } from './driver/pod-session.ts'
import { AvailabilityError } from '../../base/model/errors.ts'
import { conclude } from '../../runner/scenario/checks.ts'

/**
 * Runs requests that the database should serve. If it refuses one because too few replicas are up,
 * the check fails. After a lost connection, a time-out or any other error, the verdict is unknown.
 *
 * @param check name for reports: `reads back`
 * @throws AvailabilityError for Unavailable; InconclusiveError for any other failure
 */
export async function served<T>(
  control: Pick<ScenarioControl, 'evidence'>,
  check: string,
  requests: () => Promise<T>,
): Promise<T> {
  try {
    return await requests()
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
