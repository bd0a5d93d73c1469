import { PreflightError } from '../../base/model/errors.ts'
import type { AwsAccess } from '../../base/model/target.ts'
import { type AutoScaling, connectAutoScaling } from './auto-scaling.ts'
import { connectEc2, type Ec2 } from './ec2.ts'
import { connectFis, type Fis } from './fis.ts'
import { connectScheduler, type Scheduler } from './scheduler.ts'
import { connectZonalShifts, type ZonalShifts } from './zonal-shifts.ts'

/** One account in one region. Each service's client is made when it is first asked for. */
export class Aws {
  readonly #access: AwsAccess
  #ec2: Promise<Ec2> | undefined
  #autoScaling: Promise<AutoScaling> | undefined
  #scheduler: Promise<Scheduler> | undefined
  #fis: Promise<Fis> | undefined
  #zonalShifts: Promise<ZonalShifts> | undefined

  constructor(access: AwsAccess) {
    this.#access = access
  }

  /** Whether anybody has asked for a service since it was made or closed. */
  get isUsed(): boolean {
    return [this.#ec2, this.#autoScaling, this.#scheduler, this.#fis, this.#zonalShifts].some(
      (one) => one !== undefined,
    )
  }

  get clusterArn(): string | undefined {
    return this.#access.clusterArn
  }

  ec2(): Promise<Ec2> {
    this.#ec2 ??= connectEc2(this.#access)
    return this.#ec2
  }

  autoScaling(): Promise<AutoScaling> {
    this.#autoScaling ??= connectAutoScaling(this.#access)
    return this.#autoScaling
  }

  scheduler(): Promise<Scheduler> {
    this.#scheduler ??= connectScheduler(this.#access)
    return this.#scheduler
  }

  fis(): Promise<Fis> {
    this.#fis ??= connectFis(this.#access)
    return this.#fis
  }

  zonalShifts(): Promise<ZonalShifts> {
    this.#zonalShifts ??= connectZonalShifts(this.#access)
    return this.#zonalShifts
  }

  /** Closes the connections; the next request opens new ones. */
  async close(): Promise<void> {
    const open = await Promise.allSettled([
      this.#ec2,
      this.#autoScaling,
      this.#scheduler,
      this.#fis,
      this.#zonalShifts,
    ])
    this.#ec2 = undefined
    this.#autoScaling = undefined
    this.#scheduler = undefined
    this.#fis = undefined
    this.#zonalShifts = undefined
    for (const client of open) {
      if (client.status === 'fulfilled') client.value?.close()
    }
  }
}

/**
 * Returns AWS, for a fault or an undo that can't work without it.
 *
 * @param what the name of the fault or the undo
 * @throws PreflightError
 */
export function needAws({ aws }: { readonly aws: Aws | undefined }, what: string): Aws {
  if (aws) return aws
  throw new PreflightError(`The target has no access to AWS, which ${what} needs.`, {
    hint: "Name the capability ec2 in the scenario's needs: it is then skipped with that reason.",
  })
}
