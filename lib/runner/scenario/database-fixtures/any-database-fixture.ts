import { z } from 'zod'
import { amountSchema, serverSchema, withOptions } from '../../../base/model/call-options.ts'
import { secondFailureSchema, zoneTrialSchema } from '../../../base/model/zone-trial.ts'
import type { DatabaseCommand } from '../../../base/model/driver.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import type { Backup } from '../../../faults/backup.ts'
import { loadDriver } from '../../../traffic/driver/load-driver.ts'
import type { Clients } from '../clients/clients.ts'
import type { DatabaseOptions } from '../clients/clients-options.ts'
import type { ScenarioContext } from '../context.ts'
import { proveSteadyState } from '../deployment/steady-state.ts'
import { otherPods, type PodAccess } from '../pods/pod-access.ts'
import { podAt } from '../pods/pod-at.ts'
import { type PodHandle, podHandles } from '../pods/pod-handle.ts'
import type { TestedDatabase } from '../zone-test/tested-database.ts'
import { ZoneTestFixture } from '../zone-test/zone-test-fixture.ts'
import type { QueryOptions } from '../queries/choose-server.ts'
import { connect, inSession } from '../queries/connect.ts'
import { DatabaseExpectations } from '../queries/database-expectations.ts'
import {
  type Leaders,
  PRIMARY_CALLS,
  type PrimaryOptions,
  primaryPod,
  requireFailover,
} from '../queries/primary.ts'
import type { Row, Rows, Session } from '../queries/session.ts'
import { printAs } from '../../worker/details/printed-form.ts'
import { setupOf } from '../deployment/read-setup.ts'
import { backUpVolume } from '../faults-fixture/volume-faults.ts'
import { zoneLikeSchema, zoneListSchema } from '../zones.ts'
import { scenarioClients } from '../clients/scenario-clients.ts'

const SURVIVE_OPTIONS = {
  fault: zoneTrialSchema.shape.fault.optional(),
  towards: zoneLikeSchema.optional(),
  secondFailure: secondFailureSchema.optional(),
  withinSeconds: amountSchema.optional(),
  long: z.boolean().optional(),
}

/**
 * The fixture `database`: the test of a zone's loss, and a scenario's own requests to any database.
 * If the run has not deployed the database, requests and pods skip the scenario.
 */
export class AnyDatabaseFixture extends ZoneTestFixture {
  readonly #tested: TestedDatabase

  constructor(context: ScenarioContext, tested: TestedDatabase) {
    super(context, tested)
    this.#tested = tested
    printAs(this, 'Database', () => ({ setup: setupOf(context.state.file) }))
    withOptions(this, {
      survive: [[zoneLikeSchema], SURVIVE_OPTIONS],
      movePrimaryTo: [[zoneListSchema], {}],
      ...PRIMARY_CALLS,
      backUp: [[serverSchema], {}],
      pod: [1, {}],
      pods: [0, {}],
      setUp: [1, {}],
    })
  }

  /** The checks that `expect()` offers. */
  get checks(): DatabaseExpectations {
    return new DatabaseExpectations(this.context)
  }

  /** One client in each zone, which connects as those of a trial do. They send nothing until `start()`. */
  async clientsInEveryZone(options: DatabaseOptions = {}): Promise<Clients> {
    return scenarioClients(this.context, options, async (choices) => {
      // The clients' addresses and settings follow from the review.
      await this.#tested.review(this.context)
      return this.#tested.prepareClients(this.context, choices)
    })
  }

  /**
   * Runs `load`, and waits until the database is healthy. It does nothing if this deployment was set up
   * before, or if the database already runs.
   *
   * @internal for the option `setUp` of `eachZone()`
   */
  async setUp(load: () => Promise<unknown>): Promise<void> {
    const { context } = this
    const deployment = await context.deployment()
    if (!deployment.owned || deployment.memory.isFilled) return
    // No trial may use a deployment that has only a part of the data.
    context.state.markDeployment('stale')
    await context.run.timeline.span('step', { text: 'load your data' }, load)
    await proveSteadyState(context, deployment)
    context.state.markDeployment('fit')
    deployment.memory.isFilled = true
  }

  /** The database's pods as they are now. */
  async pods(): Promise<PodHandle[]> {
    const deployment = await this.context.ownDeployment()
    return podHandles(this.context, deployment, await deployment.members())
  }

  /** The pod that takes writes; where all do, their leader or any of them. It waits for a failover. */
  async primary(options: PrimaryOptions = {}): Promise<PodHandle> {
    return primaryPod(this.context, options, await this.#leaders())
  }

  /** Waits for another primary, and fails after 15 minutes. */
  async untilFailedOver(lost: PodHandle): Promise<void> {
    // The primary of another shard would pass for the successor.
    if (this.#tested.isSharded)
      throw new PreflightError('untilFailedOver() needs a database without shards.')
    await requireFailover(lost, await this.#leaders())
  }

  /** A driver that takes no queries may still know the servers' roles. */
  async #leaders(): Promise<Leaders | undefined> {
    const { database } = await this.context.ownDeployment()
    if ((await loadDriver(database.facts)).openSession) return undefined
    return async () => (await this.#tested.leaders?.(this.context)) ?? []
  }

  /** A pod, Ready or not, counted from 0. It waits a minute for a missing one. */
  async pod(index: number): Promise<PodHandle> {
    return podAt(this.context, index)
  }

  /** The other pods of the manifests that have these labels, such as an application's. */
  async otherPods(labels: Readonly<Record<string, string>> = {}): Promise<PodAccess[]> {
    return otherPods(this.context, labels)
  }

  /** Makes a snapshot of a pod's volume for `faults.restoreVolume`, while the database writes to it. */
  async backUp(pod: PodHandle): Promise<Backup> {
    return backUpVolume(pod)
  }

  /** Runs one statement on a new connection, by default with the primary. Returns all its rows. */
  async query<Result extends object = Row>(
    statement: string,
    parameters: readonly unknown[] = [],
    options: QueryOptions = {},
  ): Promise<Rows<Result>> {
    return inSession(this.context, options, (one) => one.query<Result>(statement, parameters))
  }

  /** The same for a command: `['GET', key]` for Valkey, `{ find: 'orders' }` for MongoDB. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- The scenario names its reply.
  async command<Reply = unknown>(
    command: DatabaseCommand,
    options: QueryOptions = {},
  ): Promise<Reply> {
    return inSession(this.context, options, (one) => one.command<Reply>(command))
  }

  /** A connection with one server, for a transaction or many requests. It ends with the scenario. */
  async connect(options: QueryOptions = {}): Promise<Session> {
    return connect(this.context, options)
  }
}
