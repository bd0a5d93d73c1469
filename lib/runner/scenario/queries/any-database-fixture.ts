import type { DatabaseCommand } from '../../../base/model/driver.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { otherPods, type PodAccess } from '../pods/pod-access.ts'
import { type PodHandle, podHandles } from '../pods/pod-handle.ts'
import { ZoneTestFixture } from '../zone-test/zone-test-fixture.ts'
import type { QueryOptions } from './choose-server.ts'
import { connect, inSession } from './connect.ts'
import type { Row, Session } from './session.ts'

/**
 * The fixture `database`: the test of a zone's loss, and a scenario's own requests to any database.
 * If the run has not deployed the database, the methods here skip the scenario.
 */
export class AnyDatabaseFixture extends ZoneTestFixture {
  /** The database's pods as they are now. */
  async pods(): Promise<PodHandle[]> {
    const deployment = await this.context.ownDeployment()
    return podHandles(this.context, deployment, await deployment.members())
  }

  /** The pod that takes writes; where all do, any of them. It waits like a query. */
  async primary(options: Pick<QueryOptions, 'timeoutSeconds'> = {}): Promise<PodHandle> {
    const name = await inSession(this.context, options, ({ pod }) => pod)
    const deployment = await this.context.ownDeployment()
    const found = (await deployment.placements()).filter(({ pod }) => pod === name)
    const [handle] = await podHandles(this.context, deployment, found)
    if (!handle) throw new InconclusiveError(`The primary ${name} is gone.`)
    return handle
  }

  /** The other pods of the manifests that have these labels, such as an application's. */
  async otherPods(labels: Readonly<Record<string, string>> = {}): Promise<PodAccess[]> {
    return otherPods(this.context, labels)
  }

  /** Runs one statement on a new connection, by default with the primary. Returns all its rows. */
  async query<Result extends object = Row>(
    statement: string,
    parameters: readonly unknown[] = [],
    options: QueryOptions = {},
  ): Promise<Result[]> {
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
