import {
  AWS_REGIONS,
  KEYSPACE,
  type Region,
  regionSchema,
  writeRegions,
} from './driver/aws-regions.ts'
import { makeTables } from './driver/make-tables.ts'
import type { Consistency } from './driver/pod-session.ts'
import { nodetool } from './driver/nodetool.ts'
import { UnmetNeedError } from '../../base/model/errors.ts'
import { withContainerEnv } from '../../cluster/manifests/transform/container-env.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { budgetMs } from '../../base/std/budgets.ts'
import { racksOf, readSchemaFacts } from './read-schema-facts.ts'
import { Clients } from '../../runner/scenario/clients/clients.ts'
import type { LoadParams } from '../../runner/scenario/clients/clients-load.ts'
import { type CassandraClientsOptions, prepareClients } from './clients.ts'
import { cassandra, repairKeyspace } from './database.ts'
import { DatabaseFixture } from '../../runner/scenario/database-fixture.ts'
import { changeStatefulSet } from '../../runner/scenario/deployment/change-stateful-set.ts'
import { remake } from '../../runner/scenario/deployment/remake.ts'
import { KeySet } from './key-set.ts'
import { nextMicros } from './next-micros.ts'
import type { PodHandle } from '../../runner/scenario/pods/pod-handle.ts'
import { discardVolume } from '../../runner/scenario/volumes/discard-volume.ts'
import { served } from './refusal.ts'
import { RegionRows } from './region-rows.ts'
import { podsWithRow } from './replicas.ts'
import { anySession } from './sessions.ts'
import { CassandraExpectations } from './expectations.ts'
import { databaseSeams } from '../seams.ts'
import { KeysExpectations } from './keys-expectations.ts'
import { RowsExpectations } from './rows-expectations.ts'
import { type Checked, withChecks } from '../../runner/scenario/checks.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import { withOptions } from '../../base/model/call-options.ts'
import { LOAD_OPTIONS } from '../../runner/scenario/clients/clients-options.ts'
import { consistencySchema } from '../../base/model/cassandra-settings.ts'

/**
 * The number of keys. In a ring of six nodes, with two in each zone, one key in five has copies on
 * both nodes of a zone.
 */
const DEFAULT_KEYS = 300

/** The Cassandra of the manifests, for use in scenarios. It is deployed when first asked for. */
export class CassandraFixture extends DatabaseFixture {
  protected readonly database = cassandra

  constructor(context: ScenarioContext) {
    super(context)
    withOptions(this, {
      clientsInEveryZone: [0, { ...LOAD_OPTIONS, consistency: consistencySchema.optional() }],
    })
  }

  /** Makes the tutorial's table and writes its two rows. Both are then acknowledged. */
  async writeAwsRegions(options: {
    readonly consistency: Consistency
  }): Promise<Checked<RegionRows, RowsExpectations>> {
    await this.context.deployment()
    const session = await anySession(this.context)
    const { replication, tableOptions } = await readSchemaFacts(this.context, session)
    await makeTables(session, 'keyspace and table', regionSchema(replication, tableOptions))
    return this.write(AWS_REGIONS, options)
  }

  /**
   * Makes sure that the ring is in one rack.
   *
   * @throws UnmetNeedError for a ring in several racks, because it spreads its copies over them
   */
  async mustBeInOneRack(): Promise<void> {
    const racks = await racksOf(await anySession(this.context))
    if (racks.size > 1) throw new UnmetNeedError('needs a ring in one rack')
  }

  /** Writes rows through any ready node, with strictly increasing timestamps. */
  async write(
    regions: readonly Region[],
    { consistency }: { readonly consistency: Consistency },
  ): Promise<Checked<RegionRows, RowsExpectations>> {
    const { context } = this
    const deployment = await context.deployment()
    const codes = regions.map(({ regioncode }) => regioncode).join(', ')
    const timestampMicros = nextMicros()
    await context.run.timeline.span(
      'step',
      { text: `write the rows ${codes} at ${consistency}` },
      async () => {
        const session = await anySession(context)
        const write = () => writeRegions(session, regions, { consistency, timestampMicros })
        await served(context.control, 'is acknowledged', () =>
          databaseSeams(context).write(context, write),
        )
      },
    )
    for (const { regioncode } of regions) context.lastWrites.set(regioncode, timestampMicros)
    const written = regions.map((row) => ({ ...row, writtenMicros: timestampMicros }))
    return withChecks(new RegionRows(context, deployment, written), RowsExpectations)
  }

  /**
   * Writes many rows at QUORUM, each in its own partition. The keys come from the run's seed. There
   * are enough of them to have some in every range of the ring.
   */
  async writeKeys(
    options: { readonly count?: number } = {},
  ): Promise<Checked<KeySet, KeysExpectations>> {
    const keys = await KeySet.write(this.context, options.count ?? DEFAULT_KEYS)
    return withChecks(keys, KeysExpectations)
  }

  /**
   * Prepares clients of the database in every zone. Each zone has an agent with its own driver. It
   * sends each operation when it is due, whatever happens, and writes down the outcome.
   */
  async clientsInEveryZone(options: LoadParams & CassandraClientsOptions = {}): Promise<Clients> {
    return Clients.prepare(this.context, options, (banks) =>
      prepareClients(this.context, options, banks),
    )
  }

  /**
   * The pods that keep a row, from `nodetool getendpoints`.
   *
   * @param options `pod`: the one to ask; default: the first that is Ready
   */
  async endpoints(
    row: Readonly<Record<'keyspace' | 'table' | 'key', string>>,
    options: { readonly pod?: { readonly name: string } } = {},
  ): Promise<PodHandle[]> {
    return podsWithRow(this.context, row, options.pod?.name)
  }

  /** Makes a pod's node hand over its data and leave the ring. */
  async decommission(pod: PodHandle): Promise<void> {
    const { context } = this
    await context.run.timeline.span(
      'step',
      { subject: `pod/${pod.name}`, text: 'decommission' },
      () =>
        nodetool(
          context.run.cluster,
          pod.deployment.execTarget(pod.name),
          ['decommission'],
          budgetMs('ringUp'),
        ),
    )
  }

  /**
   * Replaces a lost pod's node by an empty node in a zone with power. Gives up the pod's volume. The
   * StorageClass must wait for the pod. Otherwise, the new volume is also made in the lost zone.
   */
  async replaceLostNode(pod: PodHandle): Promise<void> {
    const { context, deployment, placement } = pod
    const { container } = deployment.workload
    // Nodes that have already joined ignore this option.
    const JVM_EXTRA_OPTS = `-Dcassandra.replace_address_first_boot=${placement.ip ?? ''}`
    await remake(
      context,
      deployment,
      (objects) =>
        leaveTheOthers(
          withContainerEnv(objects.map(waitingForPods), container, { JVM_EXTRA_OPTS }),
        ),
      () => discardVolume(pod),
    )
  }

  /**
   * Makes all nodes stop keeping hints for nodes that are away, until the scenario ends. Only reads
   * and repairs can then give those nodes the writes that they missed.
   */
  async keepNoHints(): Promise<void> {
    const { context } = this
    const deployment = await context.deployment()
    const pods = (await deployment.placements()).map(({ pod }) => pod)
    const tellAll = async (command: 'disablehandoff' | 'enablehandoff'): Promise<void> => {
      for (const pod of pods) {
        await nodetool(context.run.cluster, deployment.execTarget(pod), [command])
      }
    }
    context.atEnd(() => tellAll('enablehandoff'))
    await context.run.timeline.span('step', { text: 'keep no hints' }, () =>
      tellAll('disablehandoff'),
    )
  }

  /** Makes all replicas of the tutorial's keyspace equal, as an operator does after a loss. */
  async repair(pod: PodHandle): Promise<void> {
    await repairKeyspace(pod, KEYSPACE)
  }

  /** The checks that `expect()` offers. */
  get checks(): CassandraExpectations {
    return new CassandraExpectations(this)
  }
}

function waitingForPods(item: ManifestObject): ManifestObject {
  if (item.object.kind !== 'StorageClass') return item
  const volumeBindingMode = 'WaitForFirstConsumer'
  return { ...item, object: Object.assign({}, item.object, { volumeBindingMode }) }
}

/** Makes sure that no other pod restarts because of the change. */
const leaveTheOthers = changeStatefulSet(({ spec }) => {
  if (spec) spec.updateStrategy = { type: 'OnDelete' }
})
