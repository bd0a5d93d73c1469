import { z } from 'zod'
import { execInPod } from '../../../cluster/kube/streams/exec.ts'
import { CqlError } from '../driver/pod-session.ts'
import type { TableDigest } from '../driver/table-digest.ts'
import {
  CheckFailedError,
  DataLossError,
  IdentityError,
  InconclusiveError,
  LeftoverError,
  PlacementError,
} from '../../../base/model/errors.ts'
import { IDENTITY_SCRIPT, parseIdentity } from '../../../migrate/identity.ts'
import { budgetMs } from '../../../base/std/budgets.ts'
import type { CassandraFixture } from '../fixture.ts'
import { conclude, Expectations } from '../../../runner/scenario/checks.ts'
import type { Deployment } from '../../../runner/scenario/deployment/deployment.ts'
import type { LegacyClients } from './legacy-clients.ts'
import { otherRows } from './other-rows.ts'
import { openSession } from '../sessions.ts'
import { databaseSeams } from '../../seams.ts'
import type { Ec2 } from '../../../cluster/aws/ec2.ts'
import type { ScenarioControl } from '../../../runner/worker/conduct.ts'
import type { NodeIdentity } from '../../../migrate/facts.ts'
import type { MigrationPlan } from '../../../migrate/plan.ts'
import type { ScenarioContext } from '../../../runner/scenario/context.ts'
import type { Copies } from '../../../migrate/copies.ts'
import type { LegacyCluster } from './legacy-cluster.ts'
import { withOptions } from '../../../base/model/call-options.ts'

/** Cassandra's message when a table or its keyspace doesn't exist. */
const NO_TABLE = /keyspace \S+ does not exist|unconfigured table/i
/** The number of items that a sentence names. */
const NAMED = 5

/** The message that must report a mistake. */
export interface Caught {
  /** The mistake's name for the report: `ordinals swapped`. */
  readonly mistake: string
  readonly saying: RegExp
}

interface Was extends Omit<Copies, 'source'> {
  readonly legacy: LegacyCluster
  readonly identities: readonly NodeIdentity[]
  readonly digests: readonly TableDigest[]
  readonly fingerprints: readonly string[]
  readonly took: { readonly drainMs: number; readonly copyMs: number }
}

/** A finished migration: the state before it, and the copies that it made. */
export class Migrated {
  readonly context: ScenarioContext
  readonly ec2: Ec2
  /** The place where its checks put their evidence. */
  readonly control: Pick<ScenarioControl, 'evidence'>
  readonly legacy: LegacyCluster
  readonly plan: MigrationPlan
  /** Identity of each node when it was drained, in the order of the ordinals. */
  readonly identities: readonly NodeIdentity[]
  /** Digests of each replica before it was drained. */
  readonly digests: readonly TableDigest[]
  /** Fingerprint of all files of each legacy database when it was drained. */
  readonly fingerprints: readonly string[]
  /** The time to drain the nodes, and the time to examine them and copy their volumes. */
  readonly took: { readonly drainMs: number; readonly copyMs: number }
  /** Ids of the copied volumes, by ordinal. */
  readonly volumeIds: readonly string[]
  /** Ids of all volumes that the account had before. */
  readonly volumesBefore: ReadonlySet<string>

  constructor(
    context: ScenarioContext,
    ec2: Ec2,
    was: Was,
    control: Pick<ScenarioControl, 'evidence'> = context.control,
  ) {
    this.context = context
    this.ec2 = ec2
    this.control = control
    this.legacy = was.legacy
    this.plan = was.plan
    this.identities = was.identities
    this.digests = was.digests
    this.fingerprints = was.fingerprints
    this.took = was.took
    this.volumeIds = was.volumeIds
    this.volumesBefore = was.volumesBefore
  }

  /** The same migration, but its checks put their evidence elsewhere than in the scenario. */
  withControl(control: Pick<ScenarioControl, 'evidence'>): Migrated {
    return new Migrated(this.context, this.ec2, this, control)
  }

  /** The checks that `expect()` offers. */
  get checks(): MigratedExpectations {
    return new MigratedExpectations(this)
  }
}

/** Checks of `migration.migrate(legacy)`. */
export class MigratedExpectations extends Expectations {
  readonly #migrated: Migrated

  constructor(migrated: Migrated) {
    super({ run: migrated.context.run, control: migrated.control })
    this.#migrated = migrated
    const caught = { mistake: z.string(), saying: z.instanceof(RegExp) }
    withOptions(this, { toBeRefuted: [1, caught], toBeRefusedByTheDatabase: [1, caught] })
  }

  /**
   * Each pod's node is the legacy node whose volume was copied for it: it reports the same cluster
   * name, datacenter, rack, host id and tokens, and another address.
   */
  async toBeTheSameCluster(cassandra: CassandraFixture): Promise<void> {
    const { context, identities, legacy } = this.#migrated
    await this.check('the same cluster', IdentityError, async () => {
      const deployment = await cassandra.context.deployment()
      const placements = await deployment.placements()
      const wrong: string[] = []
      const nodes: Record<string, unknown>[] = []
      for (const [ordinal, was] of identities.entries()) {
        const pod = deployment.podName(ordinal)
        const { container, namespace } = deployment.execTarget(pod)
        const command = ['bash', '-c', IDENTITY_SCRIPT]
        const asked = { namespace, pod, container, command, timeoutMs: budgetMs('nodeIdentity') }
        const said = await execInPod(context.run.cluster, asked)
        const is = parseIdentity(said.stdout)
        const address = placements.find((one) => one.pod === pod)?.ip
        const old = legacy.machines[ordinal]?.address
        if (is === undefined) {
          wrong.push(`${pod} does not say who it is: ${said.stderr.trim()}`)
          continue
        }
        const other = identities.findIndex(({ hostId }) => hostId === is.hostId)
        if (other >= 0 && other !== ordinal) {
          wrong.push(
            `${pod} is the node of ${legacy.machines[other]?.instanceId}, which ${deployment.podName(other)} was to become: the copies are swapped.`,
          )
        }
        for (const key of ['clusterName', 'datacenter', 'rack', 'hostId'] as const) {
          if (is[key] !== was[key]) wrong.push(`${pod} has ${key} ${is[key]}, not ${was[key]}.`)
        }
        if (is.tokens.join() !== was.tokens.join()) {
          wrong.push(`${pod} has other tokens: ${is.tokens.length}, and ${was.tokens.length} were.`)
        }
        if (address === undefined || address === old) {
          wrong.push(`${pod} has the address ${address ?? 'of nobody'}, as the machine had.`)
        }
        nodes.push({ pod, hostId: is.hostId, tokens: is.tokens.length, old, address })
      }
      return {
        wrong,
        summary: `${nodes.length} pods are the legacy nodes by host id and tokens, at other addresses.`,
        data: { nodes },
      }
    })
  }

  /** Every claim is bound to the copy that was made for it, in its zone; no other volume was made. */
  async toUseTheCopiesAlone(cassandra: CassandraFixture): Promise<void> {
    const { ec2, plan, volumeIds, volumesBefore } = this.#migrated
    await this.check('the copies and no other volume', PlacementError, async () => {
      const deployment = await cassandra.context.deployment()
      const placements = await deployment.placements()
      const wrong: string[] = []
      for (const node of plan.nodes) {
        const { pod } = node
        const placement = placements.find((one) => one.pod === pod)
        const used = placement?.volumes.find(({ claim }) => claim === node.claim)
        const wanted = volumeIds[node.index]
        if (used?.volume !== node.volume || used.phase !== 'Bound') {
          wrong.push(`${node.claim} is bound to ${used?.volume ?? 'nothing'}, not ${node.volume}.`)
        }
        if (used?.volumeId !== wanted) {
          wrong.push(`${node.volume} is ${used?.volumeId ?? 'nothing'}, not ${wanted}.`)
        }
        if (placement?.zone !== node.zone) {
          wrong.push(`${pod} runs in ${placement?.zone ?? 'no zone'}, not in ${node.zone}.`)
        }
      }
      const volumes = await ec2.listVolumes()
      const made = volumes.filter(({ VolumeId = '' }) => !volumesBefore.has(VolumeId))
      for (const { VolumeId = '', AvailabilityZone: zone = '' } of made) {
        const ordinal = volumeIds.indexOf(VolumeId)
        if (ordinal < 0) wrong.push(`${VolumeId} was made beside the copies.`)
        else if (plan.nodes[ordinal]?.zone !== zone) wrong.push(`${VolumeId} is in ${zone}.`)
      }
      if (made.length < volumeIds.length) wrong.push(`${made.length} volumes were made.`)
      return {
        wrong,
        summary: `${plan.nodes.length} claims are bound to the copies made for them, and no other volume was made.`,
        data: { nodes: plan.nodes, volumeIds, form: plan.form },
      }
    })
  }

  /** Each replica has the same rows in its own storage as before, write times included. */
  async toHaveTheSameRows(cassandra: CassandraFixture): Promise<void> {
    const { context, digests, legacy } = this.#migrated
    await this.check('every row on every replica', DataLossError, async () => {
      const deployment = await cassandra.context.deployment()
      await context.seams.beforeReplicaReads(context, deployment)
      const placements = await deployment.placements()
      const wrong: string[] = []
      const replicas: Record<string, unknown>[] = []
      for (const [ordinal, was] of digests.entries()) {
        const pod = deployment.podName(ordinal)
        const address = placements.find((one) => one.pod === pod)?.ip ?? ''
        if (was.rows !== legacy.rows) {
          wrong.push(`Legacy node ${ordinal} had ${was.rows} of ${legacy.rows} rows.`)
        }
        const is = await this.#digestOf(deployment, pod, address)
        if (is === undefined) {
          wrong.push(
            `${pod} has none of the ${was.rows} rows, and not even their table: its volume is a new one.`,
          )
        } else wrong.push(...otherRows(pod, is, was))
        replicas.push({ pod, ...is })
      }
      return {
        wrong,
        summary: `Each of ${replicas.length} replicas has all ${legacy.rows} rows, of the same digest as before.`,
        data: { replicas },
      }
    })
  }

  /** All that the legacy clients had acknowledged before they were cut off is read at QUORUM. */
  async toHaveAcknowledgedWritesOf(
    clients: LegacyClients,
    cassandra: CassandraFixture,
  ): Promise<void> {
    const { context } = this.#migrated
    await this.check('every acknowledged write', DataLossError, async () => {
      const deployment = await cassandra.context.deployment()
      await context.seams.beforeLastReads(context, [])
      const { acknowledged, refused } = clients
      const there = await clients.readIn(
        await openSession(context, deployment, deployment.podName(0)),
      )
      const lost = acknowledged.filter((id) => !there.has(id))
      return {
        wrong:
          lost.length === 0
            ? []
            : [
                `${lost.length} of ${acknowledged.length} writes that the legacy cluster acknowledged are missing: ${lost.slice(0, NAMED).join(', ')}${lost.length > NAMED ? ', …' : ''}.`,
              ],
        unknown: [
          ...(acknowledged.length > 0 ? [] : ['The legacy clients wrote nothing.']),
          ...(refused > 0 ? [] : ['The legacy clients were not cut off by the drain.']),
        ],
        summary: `All ${acknowledged.length} writes that were acknowledged until the legacy cluster was drained are there.`,
        data: { acknowledged: acknowledged.length, refused, there: there.size },
      }
    })
  }

  /**
   * Every legacy machine runs with the volume that it had, every file is as it was, and the ring
   * is complete.
   */
  async toHaveLeftTheSourceAlone(): Promise<void> {
    const { context, ec2, fingerprints, legacy, plan } = this.#migrated
    await this.check('the source is as it was', LeftoverError, async () => {
      await databaseSeams(context).beforeSourceIsRead(legacy)
      const instances = await ec2.listInstances(plan.nodes.map(({ instanceId }) => instanceId))
      const volumes = await ec2.listVolumes(plan.nodes.map(({ source }) => source.id))
      const away = plan.nodes.flatMap(({ instanceId, source }) => {
        const instance = instances.find(({ InstanceId }) => InstanceId === instanceId)
        const volume = volumes.find(({ VolumeId }) => VolumeId === source.id)
        const [attached] = volume?.Attachments ?? []
        return [
          ...(instance?.State?.Name === 'running' ? [] : [`${instanceId} does not run.`]),
          ...(attached?.InstanceId === instanceId && attached.State === 'attached'
            ? []
            : [`${source.id} is not attached to ${instanceId} any more.`]),
        ]
      })
      // Nobody can read the files of a machine that doesn't run.
      const now = away.length > 0 ? fingerprints : await legacy.fingerprints()
      const written = plan.nodes.flatMap(({ index, source, instanceId }) =>
        now[index] === fingerprints[index]
          ? []
          : [
              `The files on ${source.id} of ${instanceId} are not what they were when it was drained.`,
            ],
      )
      const own = new Set(legacy.machines.map(({ address }) => address))
      const met: string[] = []
      for (const machine of away.length > 0 ? [] : legacy.machines) {
        const ring = (await legacy.ringOf(machine)).map(({ address }) => address)
        const others = ring.filter((address) => !own.has(address))
        if (others.length > 0) {
          met.push(
            `${machine.instanceId} has ${others.join(', ')} in its ring, which are pods, and ${ring.length - others.length} of the ${own.size} legacy machines.`,
          )
        }
      }
      return {
        wrong: [...away, ...met, ...written],
        summary: `${plan.nodes.length} legacy machines run with their own volumes, on which no file has changed, and no pod has come into their ring.`,
        data: { machines: plan.nodes.map(({ instanceId, source }) => [instanceId, source.id]) },
      }
    })
  }

  /**
   * One of its checks fails with this message. For migrations with a planted mistake, which would
   * lose data as long as nobody notices.
   */
  async toBeRefuted(
    check: (migrated: Migrated) => Promise<void>,
    { mistake, saying }: Caught,
  ): Promise<void> {
    let said = ''
    try {
      await check(this.#migrated.withControl({ evidence: () => undefined }))
    } catch (error) {
      if (!(error instanceof CheckFailedError)) throw error
      said = error.message
    }
    conclude(this.#migrated.control, `caught: ${mistake}`, DataLossError, {
      wrong: saying.test(said)
        ? []
        : [said === '' ? `Nobody noticed: ${mistake}.` : `Noticed as something else: ${said}`],
      summary: said,
    })
  }

  /** The database itself refuses to start on the copies, in these words of its log. */
  async toBeRefusedByTheDatabase(
    cassandra: CassandraFixture,
    { mistake, saying }: Caught,
  ): Promise<void> {
    let said = ''
    try {
      await cassandra.context.deployment()
    } catch (error) {
      if (!(error instanceof InconclusiveError)) throw error
      said = error.message
    }
    conclude(this.#migrated.control, `caught: ${mistake}`, IdentityError, {
      wrong: said === '' ? ['The database started, as if nothing was wrong.'] : [],
      unknown: saying.test(said) ? [] : [`It did not start for another reason: ${said}`],
      summary: said,
    })
  }

  /** A digest of the table on one node; undefined if the node has no such table. */
  async #digestOf(
    deployment: Deployment,
    pod: string,
    address: string,
  ): Promise<TableDigest | undefined> {
    const { context, legacy } = this.#migrated
    try {
      return await legacy.digest(await openSession(context, deployment, pod), address)
    } catch (error) {
      if (error instanceof CqlError && NO_TABLE.test(error.message)) return undefined
      throw error
    }
  }
}
