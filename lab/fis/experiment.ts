import type { ExperimentStatus } from '@aws-sdk/client-fis'
import { ApiError } from '../ec2/api-error.ts'
import { Background } from '../ec2/background.ts'
import type { Clock } from '../ec2/clock.ts'
import type { Ec2 } from '../ec2/create-ec2.ts'
import { createLatency } from '../ec2/latency.ts'
import { callerAs, type Role, roleArn } from '../iam/role.ts'
import { millisecondsOf, type TemplateRequest, type VolumeAction } from './template.ts'
import { breakVolume } from './volume-actions.ts'

export interface Template {
  readonly id: string
  readonly request: TemplateRequest
  readonly createdMs: number
}

export interface Experiment {
  readonly id: string
  readonly token: string
  readonly template: Template
  readonly tags: Readonly<Record<string, string>>
  readonly createdMs: number
  /** Resolve this to end the experiment early. */
  readonly stop: PromiseWithResolvers<void>
  status: ExperimentStatus
  reason: string
  endedMs: number | undefined
}

export interface RunnerOptions {
  readonly accountId: string
  readonly roles: readonly Role[]
  readonly ec2: Pick<Ec2, 'holdVolume'>
  readonly seed: string
  readonly clock: Clock
  readonly log: (line: string) => void
}

/** AWS takes some seconds to find an experiment's targets. */
const LATENCY_MS = { pending: [200, 500], initiating: [500, 2000], stopping: [200, 1000] } as const

/** Runs experiments until their time is over or somebody stops them. */
export class ExperimentRunner {
  readonly #options: RunnerOptions
  readonly #background: Background
  readonly #latencyMs: (name: keyof typeof LATENCY_MS) => number

  constructor(options: RunnerOptions) {
    this.#options = options
    this.#background = new Background(options.clock, (what, error) =>
      options.log(`${what} failed: ${String(error)}`),
    )
    this.#latencyMs = createLatency(`${options.seed}/fis`, LATENCY_MS)
  }

  /** Starts an experiment. Its `status` shows the progress. */
  start(experiment: Experiment): void {
    const { id, template, stop } = experiment
    void this.#background.run(`experiment ${id}`, Promise.resolve(), async () => {
      let end: ExperimentStatus = 'completed'
      void stop.promise.then(() => (end = 'stopped'))
      try {
        for (const status of ['pending', 'initiating'] as const) {
          this.#reach(experiment, status)
          await this.#background.waitOr(this.#latencyMs(status), stop.promise)
        }
        if (end === 'completed') {
          this.#reach(experiment, 'running')
          await Promise.all(
            Object.values(template.request.actions).map((one) => this.#act(experiment, one)),
          )
        }
        this.#reach(experiment, end)
      } catch (error) {
        if (!(error instanceof ApiError)) throw error
        experiment.reason = `${error.code}: ${error.message}`
        this.#reach(experiment, 'failed')
      }
    })
  }

  /** Ends all experiments. */
  close(limitMs: number): Promise<void> {
    return this.#background.close(limitMs)
  }

  #reach(experiment: Experiment, status: ExperimentStatus): void {
    const { clock, log } = this.#options
    experiment.status = status
    if (['completed', 'stopped', 'failed'].includes(status)) experiment.endedMs = clock.now()
    log(`experiment ${experiment.id} is ${status}${experiment.reason && `: ${experiment.reason}`}`)
  }

  async #act({ id, template, stop }: Experiment, action: VolumeAction): Promise<void> {
    const { accountId, roles, ec2, seed } = this.#options
    const { roleArn: arn, targets } = template.request
    const role = roles.find(({ name }) => roleArn(accountId, name) === arn)
    if (role === undefined) throw new ApiError('AccessDenied', `There is no role ${arn}.`, 403)
    const caller = callerAs(role)
    const background = this.#background
    const ended = background.waitOr(millisecondsOf(action.parameters.duration), stop.promise)
    // The promise is awaited below only if the volume can be broken.
    ended.catch(() => undefined)
    await Promise.all(
      (targets[action.targets.Volumes]?.resourceArns ?? []).map((volume) =>
        breakVolume(action, {
          background,
          ended,
          seed: `${seed}/fis/${id}/${volume}`,
          hold: (fault, held) =>
            ec2.holdVolume(caller, fault, volume.slice(volume.lastIndexOf('/') + 1), held),
        }),
      ),
    )
  }
}
