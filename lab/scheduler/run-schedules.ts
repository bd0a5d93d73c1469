import { ApiError } from '../ec2/api-error.ts'
import { Background } from '../ec2/background.ts'
import type { Clock } from '../ec2/clock.ts'
import { createLatency } from '../ec2/latency.ts'
import type { QueryService } from '../ec2/wire/query-service.ts'
import { callerAs, type Role, roleArn } from '../iam/role.ts'
import type { Schedule } from './schedule.ts'

export interface RunnerOptions {
  readonly accountId: string
  readonly roles: readonly Role[]
  /** The services that schedules can call. */
  readonly services: readonly QueryService[]
  readonly seed: string
  readonly clock: Clock
  readonly log: (line: string) => void
}

const MINUTE_MS = 60_000
/** Node's timers can't wait for more than 24 days. */
const LONGEST_WAIT_MS = 86_400_000
/** The wait before the second attempt. It doubles each time. AWS doesn't document its own. */
const FIRST_RETRY_MS = 5_000

/** Makes the calls of schedules when they are due. */
export class ScheduleRunner {
  readonly #options: RunnerOptions
  readonly #background: Background
  /** The moment of a call within its minute, from 0 to 1. Source: user guide, "Schedule types". */
  readonly #share: (name: 'invoke') => number

  constructor(options: RunnerOptions) {
    this.#options = options
    this.#background = new Background(options.clock, (what, error) =>
      options.log(`${what} failed: ${String(error)}`),
    )
    this.#share = createLatency(`${options.seed}/scheduler`, { invoke: [0, 1] })
  }

  /**
   * Makes a schedule's call when it is due, unless the schedule has been changed or deleted.
   *
   * @param isCurrent false if it has been
   * @param done called after the call has succeeded or the last attempt has failed
   */
  start(schedule: Schedule, isCurrent: () => boolean, done: () => void): void {
    const { name, atMs } = schedule
    const dueMs = atMs + Math.floor(this.#share('invoke') * MINUTE_MS)
    void this.#background.run(`schedule ${name}`, Promise.resolve(), async () => {
      while (isCurrent() && this.#now() < dueMs) {
        await this.#background.wait(Math.min(dueMs - this.#now(), LONGEST_WAIT_MS))
      }
      await this.#insist(schedule, isCurrent)
      if (isCurrent()) done()
    })
  }

  /** Ends all waits. */
  close(limitMs: number): Promise<void> {
    return this.#background.close(limitMs)
  }

  #now(): number {
    return this.#options.clock.now()
  }

  async #insist(schedule: Schedule, isCurrent: () => boolean): Promise<void> {
    const { MaximumRetryAttempts: most, MaximumEventAgeInSeconds: age } =
      schedule.settings.Target.RetryPolicy
    const untilMs = this.#now() + age * 1000
    for (let attempt = 0; isCurrent(); attempt++) {
      const error = await this.#call(schedule)
      const waitMs = FIRST_RETRY_MS * 2 ** attempt
      const said = error === undefined ? 'ok' : `${error.code}: ${error.message}`
      this.#options.log(`schedule ${schedule.name} called ${schedule.call.action} -> ${said}`)
      // AWS repeats a call after throttling and server errors, but not after a client error.
      if (error === undefined || (error.httpStatus < 500 && error.code !== 'Throttling')) return
      if (attempt >= most || this.#now() + waitMs > untilMs) return
      await this.#background.wait(waitMs)
    }
  }

  /** @returns the error if the service refused the call */
  async #call({ call, settings }: Schedule): Promise<ApiError | undefined> {
    const { accountId, roles, services } = this.#options
    const role = roles.find(({ name }) => roleArn(accountId, name) === settings.Target.RoleArn)
    const service = services.find(({ name }) => name === call.service)
    if (role === undefined || service === undefined) {
      return new ApiError('AccessDenied', `Nobody can call ${call.service} for this schedule.`)
    }
    try {
      await service.perform(callerAs(role), call.action, call.form)
      return undefined
    } catch (error) {
      if (error instanceof ApiError) return error
      throw error
    }
  }
}
