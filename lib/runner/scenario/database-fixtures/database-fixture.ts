import { z } from 'zod'
import { InconclusiveError, UnmetNeedError } from '../../../base/model/errors.ts'
import type { Backup } from '../../../faults/backup.ts'
import { awaitMembers } from '../deployment/await-members.ts'
import { deleteClaims, deletePersistentVolumes, deleteStatefulSets } from './clean-up.ts'
import type { ScenarioContext } from '../context.ts'
import type { Database } from '../deployment/database.ts'
import { limitDisruption } from './disruption-budget.ts'
import { otherPods, type PodAccess } from '../pods/pod-access.ts'
import { podAt } from '../pods/pod-at.ts'
import { type PodHandle, podHandles } from '../pods/pod-handle.ts'
import type { QueryOptions } from '../queries/choose-server.ts'
import { connect, inSession } from '../queries/connect.ts'
import type { Row, Rows, Session } from '../queries/session.ts'
import { makePodsInParallel } from '../deployment/remake.ts'
import { scaleDeployment, type ScaleOptions } from '../deployment/scale.ts'
import { backUpVolume } from '../faults-fixture/volume-faults.ts'
import { readVolumeSet, type VolumeSet } from '../volumes/volume-set.ts'
import { VolumesExpectations } from '../volumes/volumes-expectations.ts'
import { type Checked, withChecks } from '../checks.ts'
import { objectWith, serverSchema, withOptions } from '../../../base/model/call-options.ts'
import { printAs } from '../../worker/details/printed-form.ts'
import { setupOf } from '../deployment/read-setup.ts'
import { ClientsFixture } from '../clients/clients-fixture.ts'
import { LOAD_OPTIONS, type LoadParams } from '../clients/clients-options.ts'

/**
 * The actions that scenarios have for every database: on its pods, its volumes and its StatefulSet.
 */
export abstract class DatabaseFixture<
  Options extends LoadParams = LoadParams,
> extends ClientsFixture<Options> {
  protected abstract readonly database: Database

  /** @param more the options that only this fixture's clients have */
  constructor(context: ScenarioContext, more: z.ZodRawShape = {}) {
    super(context, { ...LOAD_OPTIONS, ...more })
    printAs(this, 'Database', () => ({ setup: setupOf(context.state.file) }))
    const volumes = objectWith('claims', 'the result of volumes()')
    withOptions(this, {
      deleteAtOnce: [[z.array(serverSchema)], {}],
      backUp: [[serverSchema], {}],
      deletePersistentVolumes: [[volumes], {}],
      deleteStatefulSet: [0, { graceSeconds: z.int().positive().optional() }],
      deleteClaims: [[volumes], {}],
      pod: [1, {}],
      pods: [0, {}],
      scaleTo: [1, { wait: z.boolean().optional() }],
      limitDisruption: [0, { minAvailable: z.int().nonnegative() }],
    })
  }

  /**
   * Says that the scenario needs this database. The first action then waits until it is deployed.
   *
   * @throws UnmetNeedError for an existing database, because these actions change data and settings
   */
  deployed(): this {
    this.context.refuseExisting()
    this.context.database = this.database
    return this
  }

  /** As `database.pod()`. After `scaleTo`, it also waits for an added pod's node. */
  async pod(index: number): Promise<PodHandle> {
    return podAt(this.context, index)
  }

  /** Each `pod(index)`, in order. */
  async pods(): Promise<PodHandle[]> {
    const deployment = await this.context.ownDeployment()
    return podHandles(this.context, deployment, await awaitMembers(deployment))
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
  ): Promise<Rows<Result>> {
    return inSession(this.context, options, (one) => one.query<Result>(statement, parameters))
  }

  /** A connection with one server, for a transaction or many statements. It ends with the scenario. */
  async connect(options: QueryOptions = {}): Promise<Session> {
    return connect(this.context, options)
  }

  /**
   * The last two pods of one StatefulSet in different zones. By default, a StatefulSet creates the second
   * one only while the first is Ready. The first pods may be seeds, without which no other starts.
   *
   * @throws UnmetNeedError if each zone has its own StatefulSet
   * @internal
   */
  async podsInOrder(): Promise<readonly [PodHandle, PodHandle]> {
    const pods = await this.pods()
    const listed = await (await this.context.ownDeployment()).pods()
    const owners = new Map(
      listed.map(({ metadata }) => [metadata?.name, metadata?.ownerReferences?.[0]?.name]),
    )
    const sets = pods.map(({ name }) => owners.get(name))
    for (const [at, first] of [...pods.entries()].toReversed()) {
      const second = pods.find(
        ({ zone }, other) => other > at && sets[other] === sets[at] && zone !== first.zone,
      )
      if (second) return [first, second]
    }
    throw new UnmetNeedError('needs a StatefulSet with pods in two zones')
  }

  /**
   * The zone with the most pods, and these pods. If several zones have equally many, the one of the first pod.
   *
   * @internal
   */
  async fullestZone(): Promise<{ readonly zone: string; readonly pods: readonly PodHandle[] }> {
    const zones = [...Map.groupBy(await this.pods(), ({ zone }) => zone)]
    const [fullest] = zones.toSorted(([, a], [, b]) => b.length - a.length)
    if (!fullest) throw new InconclusiveError('The database has no pod.')
    const [zone, pods] = fullest
    return { zone, pods }
  }

  /**
   * Changes the StatefulSets to `podManagementPolicy: Parallel`. Their pods keep running.
   *
   * @internal
   */
  async makePodsInParallel(): Promise<void> {
    await makePodsInParallel(this.context)
  }

  /** Makes a snapshot of a pod's volume for `faults.restoreVolume`, while the database writes to it. */
  async backUp(pod: PodHandle): Promise<Backup> {
    return backUpVolume(pod)
  }

  /** Deletes pods all at once and waits until each is gone. */
  async deleteAtOnce(pods: readonly PodHandle[]): Promise<void> {
    await Promise.all(pods.map((pod) => pod.delete()))
    await this.context.seams.afterMassDeletion(this.context, await this.context.ownDeployment())
  }

  /**
   * Claims, persistent volumes and volumes of the database as they are now.
   *
   * @internal
   */
  async volumes(): Promise<Checked<VolumeSet, VolumesExpectations>> {
    const volumes = await readVolumeSet(this.context, await this.context.ownDeployment())
    return withChecks(volumes, VolumesExpectations)
  }

  /** Changes the number of replicas until the scenario ends. It waits for added or removed pods, unless `wait` is false. */
  async scaleTo(replicas: number, options: ScaleOptions = {}): Promise<void> {
    await scaleDeployment(this.context, await this.context.ownDeployment(), replicas, options)
  }

  /** Puts a PodDisruptionBudget on the database's pods; it goes with the scenario. */
  async limitDisruption(limit: { readonly minAvailable: number }): Promise<void> {
    await limitDisruption(this.context, await this.context.ownDeployment(), limit)
  }

  /**
   * `kubectl delete statefulset …`: deletes all StatefulSets of the database, and their pods.
   *
   * @internal
   */
  async deleteStatefulSet({
    graceSeconds,
  }: { readonly graceSeconds?: number } = {}): Promise<void> {
    const deployment = await this.context.ownDeployment()
    this.context.state.markDeployment('stale')
    await deleteStatefulSets(this.context, deployment, graceSeconds)
  }

  /**
   * `kubectl delete pv …` for each volume, without waiting for the end of the deletion.
   *
   * @internal
   */
  async deletePersistentVolumes(volumes: VolumeSet): Promise<void> {
    await deletePersistentVolumes(this.context, volumes)
  }

  /**
   * `kubectl delete pvc …` for each claim, without waiting for the end of the deletion.
   *
   * @internal
   */
  async deleteClaims(volumes: VolumeSet): Promise<void> {
    await deleteClaims(this.context, volumes)
  }

  /**
   * Deletes the rest of the deployment: its Services and its StorageClass.
   *
   * @internal
   */
  async deleteTheRest(): Promise<void> {
    const deployment = await this.context.ownDeployment()
    await deployment.owned.tearDown()
    this.context.state.deployment = undefined
    this.context.state.markDeployment('fit')
  }
}
