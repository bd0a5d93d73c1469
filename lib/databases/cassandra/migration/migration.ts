import { Aws } from '../../../cluster/aws/aws.ts'
import { awaitSnapshot, beginSnapshot } from '../../../cluster/aws/copies.ts'
import type { Ec2 } from '../../../cluster/aws/ec2.ts'
import { deletionOf } from '../../../cluster/kube/changes.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { adoptionObjects } from '../../../migrate/adoption-objects.ts'
import { copyNodes } from '../../../migrate/copy-nodes.ts'
import type { MigrationFacts, SourceNode } from '../../../migrate/facts.ts'
import type { InstanceShell } from '../../../migrate/instance-shell.ts'
import { judgeDrain } from '../../../migrate/judge-drain.ts'
import { type Finding, judgeMigration, SNAPSHOTS_APART_MS } from '../../../migrate/judge.ts'
import { planMigration, type VolumeForm } from '../../../migrate/plan.ts'
import { readFacts, readSnapshots } from '../../../migrate/read-facts.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import { until } from '../../../base/std/poll.ts'
import { labShell } from '../../../cluster/targets/lab-shell.ts'
import type { Adoption } from '../../../runner/scenario/deployment/adoption.ts'
import type { FileState, ScenarioContext } from '../../../runner/scenario/context.ts'
import type { Copies } from '../../../migrate/copies.ts'
import { Migrated } from './migrated.ts'
import { MigrationCheck } from './migration-check.ts'
import { readSetup } from '../../../runner/scenario/deployment/read-setup.ts'
import { RolledBack } from './rolled-back.ts'
import { LegacyCluster, type LegacyOptions } from './legacy-cluster.ts'
import type { LegacyMachine } from './legacy-machines.ts'
import { attachVolume, releaseVolume } from './spare-volume.ts'
import { timed, Transfers } from './transfers.ts'
import { databaseSeams } from '../../seams.ts'
import { TransfersExpectations } from './transfers-expectations.ts'
import { type Checked, withChecks } from '../../../runner/scenario/checks.ts'

const TEMPLATE = 'cassandra-data'
/** The default size of the data set. `ZONEFALL_LEGACY_MEGABYTES` sets another. */
const MEGABYTES = 256
const LOOK_DEVICE = '/dev/sdl'

export interface CopyOptions {
  readonly form?: VolumeForm
  /** Zone of each ordinal's copy; default: the zone of its source. */
  readonly zones?: readonly string[]
}

/** The options of `zonefall migrate check`. */
export interface CheckOptions {
  /** Changes to the manifests of the scenario's file. */
  readonly manifests?: Adoption['change']
  /** Volumes and claims that a person wrote by hand. */
  readonly brings?: Adoption['objects']
  readonly template?: string
  readonly zones?: readonly string[]
  /** Ids of existing snapshots. */
  readonly snapshots?: readonly string[]
}

export interface MigrateOptions extends CopyOptions {
  /**
   * Whether the legacy databases are drained before they are copied, as a correct migration does.
   */
  readonly drained?: boolean
  /** Volumes and claims for the copies; default: those that `zonefall migrate` makes. */
  readonly objects?: (copies: Copies) => Adoption['objects']
  readonly manifests?: Adoption['change']
}

/** The legacy clusters of scenario files, launched or attached when first asked for. */
const legacyClusters = new WeakMap<FileState, Promise<LegacyCluster>>()

/** Moves a Cassandra from EC2 machines into Kubernetes, by copies of its volumes. */
export class MigrationFixture {
  readonly context: ScenarioContext
  #aws: Aws | undefined
  #asked: Promise<readonly SourceNode[]> | undefined

  constructor(context: ScenarioContext) {
    this.context = context
  }

  /**
   * The file's legacy cluster, with data. It is the one in the settings. Without one, a machine is
   * launched in each zone when this is first called.
   */
  async legacyCluster(options: Partial<LegacyOptions> = {}): Promise<LegacyCluster> {
    const { context } = this
    const { legacy: named } = context.run.target
    const size = { megabytes: megabytesAsked() ?? options.megabytes ?? MEGABYTES }
    const open = async (): Promise<LegacyCluster> => {
      const ec2 = await this.ec2()
      return named === undefined
        ? LegacyCluster.launch(context, ec2, this.#shell(), size)
        : LegacyCluster.attach(context, ec2, named, size)
    }
    const known = legacyClusters.get(context.state)
    if (known) return known
    const opened = open()
    legacyClusters.set(context.state, opened)
    return opened
  }

  /** Runs the checks of `zonefall migrate check` on the legacy cluster as it is now. */
  async check(legacy: LegacyCluster, options: CheckOptions = {}): Promise<MigrationCheck> {
    const source = await this.#source(legacy)
    const token = `migration-${randomLetters(8)}`
    const facts = await this.#facts(legacy, options, token, source)
    // Volumes and claims that a person wrote are applied by hand. The check then says only that the
    // nodes must be drained.
    const drain = judgeDrain(source, {
      token,
      copiedAtMs: new Map(),
      givenTo: [],
      willDrain: options.snapshots === undefined,
      isWaived: false,
      ...(options.snapshots === undefined
        ? {}
        : { snapshotsAtMs: facts.snapshots.map(({ startedAtMs }) => startedAtMs) }),
    })
    return new MigrationCheck(this.context, [...judgeMigration(facts), ...drain])
  }

  /**
   * Copies the volumes of the legacy cluster as they are now. The copies are deleted with the
   * scenario.
   *
   * @throws InconclusiveError when something speaks against the migration
   */
  async copy(legacy: LegacyCluster, options: CopyOptions = {}): Promise<Copies> {
    const { journal, timeline } = this.context.run
    const ec2 = await this.ec2()
    const token = `migration-${randomLetters(8)}`
    const { form = 'csi', zones } = options
    // These facts are about the original manifests, without the migration's changes.
    const facts = await this.#facts(legacy, zones === undefined ? {} : { zones }, token)
    this.#asked = Promise.resolve(facts.source)
    refuse(judgeMigration(facts))
    const plan = planMigration(facts, { token, form, fsType: 'ext4' })
    const before = await ec2.listVolumes()
    const volumeIds = await timeline.span(
      'step',
      { text: 'copy the volumes of the legacy cluster' },
      () =>
        copyNodes(ec2, journal, plan, {
          scope: 'scenario',
          tell: (text) => timeline.emit({ kind: 'note', text }),
        }),
    )
    return {
      plan,
      volumeIds,
      source: facts.source,
      volumesBefore: new Set(before.flatMap(({ VolumeId }) => VolumeId ?? [])),
    }
  }

  /**
   * Drains the legacy cluster and copies its volumes. The next deployment finds the copies under
   * the names of its claims. All this is deleted with the scenario, except for the legacy cluster.
   *
   * @throws InconclusiveError when something speaks against the migration
   */
  async migrate(legacy: LegacyCluster, options: MigrateOptions = {}): Promise<Migrated> {
    const { context } = this
    const { seams, state } = context
    const step = <T>(text: string, work: () => Promise<T>): Promise<T> =>
      context.run.timeline.span('step', { text }, work)
    if (context.run.target.legacy !== undefined) {
      // Check first: the ring belongs to somebody else, and must not be drained for nothing.
      const { zones } = options
      const { findings } = await this.check(legacy, zones === undefined ? {} : { zones })
      refuse(findings)
    }
    const digests = await step('digest every legacy replica', () => legacy.digests())
    const [, drainMs] = await timed(async () => {
      if (options.drained === false) return
      await step('drain the legacy cluster', () => legacy.drain())
    })
    const fingerprints = await step('read every file of the legacy cluster', () =>
      legacy.fingerprints(),
    )
    const [copies, copyMs] = await timed(() => this.copy(legacy, options))
    const ec2 = await this.ec2()
    const objectsOf = options.objects ?? copiedObjects
    state.adoption = {
      objects: objectsOf(await databaseSeams({ seams }).copies(ec2, copies)),
      change: options.manifests ?? ((objects) => objects),
    }
    // The deployment is deleted with the scenario. The next scenario needs another one.
    context.atEnd(async () => {
      state.deployment = undefined
      state.adoption = undefined
      state.failure = undefined
    })
    return new Migrated(context, ec2, {
      ...copies,
      legacy,
      digests,
      fingerprints,
      took: { drainMs, copyMs },
      identities: copies.source.map(({ instanceId, identity }) => {
        if (identity) return identity
        throw new InconclusiveError(`Nobody answers on ${instanceId}.`)
      }),
    })
  }

  /**
   * Goes back from a migration whose copies nobody has used yet. The legacy databases start again.
   */
  async rollBack(migrated: Migrated): Promise<RolledBack> {
    return RolledBack.restart(this.context, migrated)
  }

  /**
   * Prepares ways to bring the rows of a legacy cluster into Kubernetes. The time of each is
   * measured.
   */
  async transfers(legacy: LegacyCluster): Promise<Checked<Transfers, TransfersExpectations>> {
    const transfers = await Transfers.prepare(this.context, await this.ec2(), legacy)
    return withChecks(transfers, TransfersExpectations)
  }

  /**
   * Makes snapshots of all legacy volumes, started at the same time. Returns their ids by ordinal.
   * They are deleted with the scenario.
   */
  async snapshots(legacy: LegacyCluster): Promise<string[]> {
    const { journal, timeline } = this.context.run
    const ec2 = await this.ec2()
    const token = `migration-${randomLetters(8)}`
    const source = await this.#source(legacy)
    const disks = source.map(({ instanceId, volume }) => ({
      instanceId,
      volumeId: volume?.id ?? '',
    }))
    const { value } = await timeline.span('step', { text: 'snapshots of the legacy cluster' }, () =>
      journal.change(
        {
          action: `snapshots of ${disks.map(({ volumeId }) => volumeId).join(', ')}`,
          undo: { kind: 'delete-copies', token },
        },
        async () => {
          await Promise.all(disks.map((disk) => beginSnapshot(ec2, disk, token)))
          return Promise.all(disks.map(({ volumeId }) => awaitSnapshot(ec2, volumeId, token)))
        },
      ),
    )
    return value.map(({ SnapshotId = '' }) => SnapshotId)
  }

  /** Waits until a new snapshot would be too late to count as one of the same moment as these. */
  async untilApart(snapshots: readonly string[]): Promise<void> {
    const begun = await readSnapshots(await this.ec2(), snapshots)
    const latestMs = Math.max(...begun.map(({ startedAtMs }) => startedAtMs))
    await until({ what: 'some time to pass after the snapshots', budget: 'stateVisible' }, () => {
      const passedMs = Date.now() - latestMs
      return passedMs > 2 * SNAPSHOTS_APART_MS || `${passedMs} ms`
    })
  }

  /** Attaches a copy to a legacy machine during `work`, as a person may do to look at it there. */
  async whileAttached(
    volumeId: string,
    { instanceId }: LegacyMachine,
    work: () => Promise<void>,
  ): Promise<void> {
    const ec2 = await this.ec2()
    await attachVolume(ec2, volumeId, instanceId, LOOK_DEVICE)
    try {
      await work()
    } finally {
      // The undo of the copies waits until they are detached. This call detaches it, or else the
      // machine's end.
      await releaseVolume(ec2, volumeId, instanceId)
    }
  }

  /** Makes a claim that could have existed before. It is deleted with the scenario. */
  async claim(name: string): Promise<void> {
    const { cluster, journal, target } = this.context.run
    const { namespace } = target
    await journal.change(
      {
        action: `create claim ${name}`,
        undo: deletionOf('PersistentVolumeClaim', namespace, name),
      },
      () =>
        cluster.core.createNamespacedPersistentVolumeClaim({
          namespace,
          body: {
            metadata: { name },
            spec: {
              accessModes: ['ReadWriteOnce'],
              storageClassName: '',
              resources: { requests: { storage: '1Gi' } },
            },
          },
        }),
    )
  }

  async ec2(): Promise<Ec2> {
    const { aws } = this.context.run.target
    if (aws === undefined) throw new InconclusiveError('The target has no EC2.')
    this.#aws ??= this.#open(aws)
    return this.#aws.ec2()
  }

  /**
   * The facts of the legacy nodes. They are kept because a machine needs seconds to answer, and the
   * answer stays the same while a scenario only looks.
   */
  #source(legacy: LegacyCluster): Promise<readonly SourceNode[]> {
    this.#asked ??= this.#facts(legacy, {}, '').then(({ source }) => source)
    return this.#asked
  }

  async #facts(
    { machines, shell }: LegacyCluster,
    { brings = [], manifests, template = TEMPLATE, zones, snapshots }: CheckOptions,
    token: string,
    source?: readonly SourceNode[],
  ): Promise<MigrationFacts> {
    const { run, state } = this.context
    const asWritten = await readSetup(run, state.file)
    const made = brings.map((object): ManifestObject => ({ object, origin: 'made by hand' }))
    return readFacts(
      { cluster: run.cluster, ec2: await this.ec2(), shell },
      {
        from: machines.map(({ instanceId }) => instanceId),
        namespace: run.target.namespace,
        token,
        manifests: [...(manifests?.(asWritten) ?? asWritten), ...made],
        template,
        ...(zones === undefined ? {} : { zones }),
        ...(snapshots === undefined ? {} : { snapshots }),
        ...(source === undefined ? {} : { source }),
      },
    )
  }

  #open(access: ConstructorParameters<typeof Aws>[0]): Aws {
    const aws = new Aws(access)
    this.context.atEnd(() => aws.close())
    return aws
  }

  #shell(): InstanceShell {
    const shell = labShell(this.context.run.target)
    if (shell) return shell
    throw new InconclusiveError('Only the lab has machines outside Kubernetes for a scenario.')
  }
}

function refuse(findings: readonly Finding[]): void {
  if (findings.length === 0) return
  throw new InconclusiveError(findings.map(({ text }) => text).join(' '))
}

const copiedObjects = ({ plan, volumeIds }: Copies): Adoption['objects'] =>
  adoptionObjects(plan, volumeIds)

function megabytesAsked(): number | undefined {
  const set = Number(process.env['ZONEFALL_LEGACY_MEGABYTES'])
  return Number.isFinite(set) && set > 0 ? set : undefined
}
