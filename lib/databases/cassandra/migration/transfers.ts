import type { V1Pod } from '@kubernetes/client-node'
import { awaitSnapshot, beginSnapshot, volumeFrom } from '../../../cluster/aws/copies.ts'
import { readEksClusterName } from '../../../cluster/aws/driver-tags.ts'
import type { Ec2 } from '../../../cluster/aws/ec2.ts'
import { makeTables } from '../driver/make-tables.ts'
import { runOn } from '../../../migrate/instance-shell.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { type Transfer, type TransferStage, transferRate } from '../../../base/model/transfer.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import type { ScenarioContext } from '../../../runner/scenario/context.ts'
import { type LegacyCluster, LEGACY_TABLE, legacySchema } from './legacy-cluster.ts'
import { LEGACY_DEVICE, type LegacyMachine } from './legacy-machines.ts'
import { LEGACY_DATA } from './legacy-user-data.ts'
import { LOADER_ROOT, LoaderPod, type MountedVolume } from './loader-pod.ts'
import type { Migrated } from './migrated.ts'
import { attachVolume, makeVolume, releaseVolume } from './spare-volume.ts'
import {
  copyToVolumeScript,
  fetchScript,
  layOutScript,
  loadFolder,
  loadScript,
  serveScript,
  snapshotScript,
  stageTime,
  stopServingScript,
} from './transfer-scripts.ts'
import { anySession } from '../sessions.ts'
import { keyspaceOf, LOADING_WAYS, type LoadingWay } from './loading-ways.ts'

const SPARE_DEVICE = '/dev/sdg'
const SPARE_GIB = 2
/** The time limit for any of the scripts, with a sample of some hundred megabytes. */
const SCRIPT_MS = 600_000

/**
 * Moves the rows of a legacy cluster into a ring in Kubernetes in several ways, and measures the
 * times.
 */
export class Transfers {
  readonly context: ScenarioContext
  readonly legacy: LegacyCluster
  /** The measured ways, in the order of their measurement. */
  readonly measured: Transfer[] = []
  readonly #ec2: Ec2
  readonly #machine: LegacyMachine
  readonly #bytes: number
  /** Datacenter of the ring in Kubernetes, once there is one. */
  #datacenter: string | undefined
  /** Tag of the volumes and the snapshot that are made for the measurements. */
  readonly #token = `transfers-${randomLetters(8)}`

  /** Makes the sample: a snapshot by `nodetool` on one machine, which has every row. */
  static async prepare(
    context: ScenarioContext,
    ec2: Ec2,
    legacy: LegacyCluster,
  ): Promise<Transfers> {
    const [machine] = legacy.machines
    if (machine === undefined) throw new InconclusiveError('There is no legacy machine.')
    // Read the digests now, while all nodes are up, so that no measured time includes it.
    await legacy.digests()
    const bytes = await context.run.timeline.span(
      'step',
      { text: 'nodetool snapshot on a legacy machine' },
      async () => Number(await runOn(legacy.shell, machine, snapshotScript(LEGACY_TABLE))),
    )
    return new Transfers(context, ec2, legacy, machine, bytes)
  }

  private constructor(
    context: ScenarioContext,
    ec2: Ec2,
    legacy: LegacyCluster,
    machine: LegacyMachine,
    bytes: number,
  ) {
    this.context = context
    this.legacy = legacy
    this.#ec2 = ec2
    this.#machine = machine
    this.#bytes = bytes
  }

  /**
   * Migrates by copies of the volumes. The other ways load their rows into the ring that this
   * makes.
   */
  async adopt(migrate: () => Promise<Migrated>): Promise<Migrated> {
    const migrated = await migrate()
    const copiedMs = Date.now()
    const deployment = await this.context.deployment()
    const readyMs = Math.max(...(await deployment.pods()).map(readySinceMs))
    this.#datacenter = migrated.identities[0]?.datacenter
    this.#measure('volume adoption', [
      { what: 'drain', ms: migrated.took.drainMs, grows: false },
      { what: 'snapshots, volumes of them', ms: migrated.took.copyMs, grows: false },
      { what: 'until all pods are Ready', ms: readyMs - copiedMs, grows: false },
    ])
    return migrated
  }

  /** Loads the sample into its own keyspace, in the ring that the adoption made. */
  async load(way: LoadingWay): Promise<void> {
    const name = LOADING_WAYS[way]
    await this.context.run.timeline.span('step', { text: name }, async () => {
      const keyspace = keyspaceOf(way)
      const deployment = await this.context.deployment()
      const placements = await deployment.placements()
      const beside = placements.find(({ zone }) => zone === this.#machine.zone)?.ip
      if (this.#datacenter === undefined || beside === undefined) {
        throw new InconclusiveError(`There is no ring with a pod in ${this.#machine.zone}.`)
      }
      const schema = legacySchema(keyspace, this.#datacenter, placements.length)
      await makeTables(await anySession(this.context), keyspace, schema)
      const nodes = placements.map(({ ip = '' }) => ip)
      this.#measure(name, await this.#ways[way](keyspace, nodes, beside))
    })
  }

  readonly #ways: Readonly<
    Record<
      LoadingWay,
      (keyspace: string, nodes: readonly string[], beside: string) => Promise<TransferStage[]>
    >
  > = {
    network: async (keyspace, nodes) => {
      await this.#onMachine(layOutScript(LEGACY_DATA, LEGACY_TABLE, keyspace))
      const folder = loadFolder(LEGACY_DATA, LEGACY_TABLE, keyspace)
      return loadStages(await this.#onMachine(loadScript(folder, nodes)))
    },
    https: async (keyspace, _nodes, beside) => {
      await this.#onMachine(layOutScript(LEGACY_DATA, LEGACY_TABLE, keyspace))
      const pod = await this.#loader()
      const served = loadFolder(LEGACY_DATA, LEGACY_TABLE, keyspace)
      const said = await this.#onMachine(serveScript(served, this.#machine.address))
      const end = '-----END CERTIFICATE-----\n'
      const [certificate = '', names = ''] = said.split(end)
      const folder = loadFolder(LOADER_ROOT, LEGACY_TABLE, keyspace)
      const files = names.trim().split('\n')
      const fetch = fetchScript(this.#machine.address, certificate + end, files, folder)
      const fetched = await pod.run(fetch, SCRIPT_MS)
      await this.#onMachine(stopServingScript)
      return [
        { what: 'copy over HTTPS', ms: stageTime(fetched, 'copy'), grows: true },
        ...loadStages(await pod.run(loadScript(folder, [beside]), SCRIPT_MS)),
      ]
    },
    volume: async (keyspace, _nodes, beside) => {
      const { zone, instanceId } = this.#machine
      const eksCluster = await this.#eksCluster()
      const what = { zone, sizeGiB: SPARE_GIB, token: this.#token, eksCluster }
      const [volumeId, makeMs] = await this.#change('make an empty volume', () =>
        makeVolume(this.#ec2, what),
      )
      const [, attachMs] = await timed(() =>
        attachVolume(this.#ec2, volumeId, instanceId, SPARE_DEVICE),
      )
      const copied = await this.#onMachine(copyToVolumeScript(SPARE_DEVICE, LEGACY_TABLE, keyspace))
      const [, detachMs] = await timed(() => releaseVolume(this.#ec2, volumeId, instanceId))
      const [pod, startMs] = await timed(() => this.#loader({ volumeId, sizeGiB: SPARE_GIB }))
      const folder = loadFolder(LOADER_ROOT, LEGACY_TABLE, keyspace)
      const fixedMs = makeMs + attachMs + stageTime(copied, 'format') + detachMs + startMs
      return [
        { what: 'make, attach, format, detach, mount', ms: fixedMs, grows: false },
        { what: 'copy to the volume', ms: stageTime(copied, 'copy'), grows: true },
        ...loadStages(await pod.run(loadScript(folder, [beside]), SCRIPT_MS)),
      ]
    },
    snapshot: async (keyspace, _nodes, beside) => {
      const { zone, instanceId } = this.#machine
      const source = await this.#dataVolume()
      const eksCluster = await this.#eksCluster()
      const [volumeId, copyMs] = await this.#change(`copy ${source}`, async () => {
        await beginSnapshot(this.#ec2, { instanceId, volumeId: source }, this.#token)
        const snapshot = await awaitSnapshot(this.#ec2, source, this.#token)
        const shape = { zone, type: 'gp3', tags: { Name: this.#token }, eksCluster }
        return volumeFrom(this.#ec2, snapshot, this.#token, shape)
      })
      const [volume] = await this.#ec2.listVolumes([volumeId])
      const sizeGiB = volume?.Size ?? 1
      const [pod, startMs] = await timed(() => this.#loader({ volumeId, sizeGiB }))
      await pod.run(layOutScript(LOADER_ROOT, LEGACY_TABLE, keyspace), SCRIPT_MS)
      const folder = loadFolder(LOADER_ROOT, LEGACY_TABLE, keyspace)
      return [
        { what: 'snapshot, volume of it, mount', ms: copyMs + startMs, grows: false },
        ...loadStages(await pod.run(loadScript(folder, [beside]), SCRIPT_MS)),
      ]
    },
  }

  #onMachine(script: string): Promise<string> {
    return runOn(this.legacy.shell, this.#machine, script, SCRIPT_MS)
  }

  async #loader(volume?: MountedVolume): Promise<LoaderPod> {
    const deployment = await this.context.deployment()
    return LoaderPod.start(this.context, deployment, this.#machine.zone, volume)
  }

  /**
   * Makes a volume or a snapshot that the token's undo deletes. The undo comes at the end of the
   * file, because an interrupted run may leave the volume attached to a machine. The machine is
   * also deleted then, and before the volume.
   */
  #change<T>(action: string, work: () => Promise<T>): Promise<[T, number]> {
    return timed(async () => {
      const undo = { kind: 'delete-copies', token: this.#token } as const
      return (await this.context.run.journal.change({ action, scope: 'file', undo }, work)).value
    })
  }

  #eksCluster(): Promise<string | undefined> {
    return readEksClusterName(
      this.#ec2,
      this.context.run.target.zones.flatMap(({ nodes }) => nodes),
    )
  }

  async #dataVolume(): Promise<string> {
    const [instance] = await this.#ec2.listInstances([this.#machine.instanceId])
    const disk = instance?.BlockDeviceMappings?.find((one) => one.DeviceName === LEGACY_DEVICE)
    if (disk?.Ebs?.VolumeId !== undefined) return disk.Ebs.VolumeId
    throw new InconclusiveError(`${this.#machine.instanceId} has no volume at ${LEGACY_DEVICE}.`)
  }

  #measure(name: string, stages: readonly TransferStage[]): void {
    const transfer = { name, bytes: this.#bytes, stages }
    this.measured.push(transfer)
    const rate = transferRate(transfer)
    const told = stages.map(({ what, ms }) => `${what} ${formatDuration(ms)}`).join(', ')
    this.context.run.timeline.emit({
      kind: 'transfer.measured',
      text: `${name}: ${told}${rate === undefined ? '' : `; ${(rate / 1e6).toFixed(1)} MB/s`}`,
    })
  }
}

/** The time since which a pod is Ready; NaN if it isn't. */
function readySinceMs({ status }: V1Pod): number {
  const ready = status?.conditions?.find((one) => one.type === 'Ready' && one.status === 'True')
  return ready?.lastTransitionTime?.getTime() ?? Number.NaN
}

const loadStages = (printed: string): TransferStage[] => [
  { what: 'start and end of sstableloader', ms: stageTime(printed, 'start'), grows: false },
  { what: 'load', ms: stageTime(printed, 'load'), grows: true },
]

/** Returns the result of `work`, and the time that it took in whole milliseconds. */
export async function timed<T>(work: () => Promise<T>): Promise<[T, number]> {
  const beganMs = performance.now()
  const value = await work()
  return [value, Math.round(performance.now() - beganMs)]
}
