import { createCipheriv, createHash } from 'node:crypto'
import type { Ec2 } from '../../../cluster/aws/ec2.ts'
import { parseStatus, type RingMember } from '../driver/nodetool.ts'
import { cqlString } from '../driver/cql-text.ts'
import { makeTables } from '../driver/make-tables.ts'
import { PodSession } from '../driver/pod-session.ts'
import { digestTable, type TableDigest } from '../driver/table-digest.ts'
import { InconclusiveError, ZonefallError } from '../../../base/model/errors.ts'
import type { LegacyRing } from '../../../base/model/target.ts'
import { drainNodes } from '../../../migrate/copy-nodes.ts'
import { runOn, type InstanceShell, shellOf } from '../../../migrate/instance-shell.ts'
import { readSource } from '../../../migrate/read-source.ts'
import { restartDatabase } from '../../../migrate/restart-database.ts'
import { until } from '../../../base/std/poll.ts'
import type { ScenarioContext } from '../../../runner/scenario/context.ts'
import { type LegacyMachine, launchLegacyMachines } from './legacy-machines.ts'
import { LegacyClients } from './legacy-clients.ts'
import { openTunnel } from './legacy-tunnel.ts'
import { LEGACY_DATA, LEGACY_NAMES, LEGACY_RESTART } from './legacy-user-data.ts'

/** The table on the legacy cluster that is read again in the new one. */
export const LEGACY_TABLE = { keyspace: 'zonefall_legacy', table: 'documents' } as const
const ROW_BYTES = 16_384
const WRITERS = 16
const CQL_PORT = 9042
/** The size limit of a part, which lets the server read it well within its time limit. */
const PART_BYTES = 4 * 2 ** 20

/** A script that only reads. The machine's own logs are not on the volume. */
const fingerprintScript = (folder: string): string => `set -euo pipefail
cd ${folder}
find . -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum`
/** The time limit for a volume of some hundred megabytes. */
const FINGERPRINT_MS = 300_000

export interface LegacyOptions {
  /** Size of the data set before replication. Three times as much is written. */
  readonly megabytes: number
}

/** The machines of a legacy ring, and the settings to work with them. */
interface LegacySite {
  readonly machines: readonly LegacyMachine[]
  readonly shell: InstanceShell
  readonly datacenter: string
  /** The folder of a database's files. */
  readonly data: string
  /** The command that restarts a database. */
  readonly restart: string
  /**
   * The ring in the settings, if a person named one; its databases must serve again after the run.
   * Undefined if the run launched the machines, and will terminate them.
   */
  readonly named: LegacyRing | undefined
}

/** A Cassandra on EC2 machines outside of Kubernetes, with a data set on it. */
export class LegacyCluster {
  readonly machines: readonly LegacyMachine[]
  readonly shell: InstanceShell
  readonly #site: LegacySite
  readonly #context: ScenarioContext
  readonly #rows: number
  #digests: Promise<readonly TableDigest[]> | undefined

  /**
   * Launches the machines, waits for their ring and writes the data set. The data comes from the
   * seed.
   */
  static async launch(
    context: ScenarioContext,
    ec2: Ec2,
    shell: InstanceShell,
    { megabytes }: LegacyOptions,
  ): Promise<LegacyCluster> {
    // Room for the files, the commit log, and the extra space of compactions.
    const volumeGiB = Math.max(2, Math.ceil((megabytes * 4) / 1024))
    const machines = await context.run.timeline.span(
      'step',
      { text: 'launch legacy machines' },
      () => launchLegacyMachines(context, ec2, { ...LEGACY_NAMES, volumeGiB }),
    )
    const { datacenter } = LEGACY_NAMES
    const site = { machines, shell, datacenter, data: LEGACY_DATA, restart: LEGACY_RESTART }
    return LegacyCluster.#filled(context, { ...site, named: undefined }, megabytes)
  }

  /** Uses the ring that a person named. It was up before the run, and is up again after it. */
  static async attach(
    context: ScenarioContext,
    ec2: Ec2,
    named: LegacyRing,
    { megabytes }: LegacyOptions,
  ): Promise<LegacyCluster> {
    const shell = shellOf(named.onInstance)
    const source = await context.run.timeline.span(
      'step',
      { text: `ask ${named.instances.join(', ')} who they are` },
      () => readSource(ec2, named.instances, shell),
    )
    const silent = source.filter(({ identity: is }) => is?.mode !== 'NORMAL')
    const identity = source[0]?.identity
    if (identity === undefined || silent.length > 0) {
      throw new InconclusiveError(
        `No database serves on ${silent.map(({ instanceId }) => instanceId).join(', ')} of the legacy ring in the settings.`,
      )
    }
    const { data, restart } = named
    const site = { machines: source, shell, datacenter: identity.datacenter, data, restart, named }
    return LegacyCluster.#filled(context, site, megabytes)
  }

  static async #filled(
    context: ScenarioContext,
    site: LegacySite,
    megabytes: number,
  ): Promise<LegacyCluster> {
    const { timeline } = context.run
    const rows = Math.ceil((megabytes * 2 ** 20) / ROW_BYTES)
    const legacy = new LegacyCluster(context, site, rows)
    await timeline.span('step', { text: 'wait for the ring of the legacy machines' }, () =>
      legacy.awaitRing(),
    )
    await timeline.span('step', { text: `write ${rows} rows of ${ROW_BYTES} bytes` }, () =>
      legacy.#write(site.datacenter),
    )
    return legacy
  }

  private constructor(context: ScenarioContext, site: LegacySite, rows: number) {
    this.#context = context
    this.#site = site
    this.machines = site.machines
    this.shell = site.shell
    this.#rows = rows
  }

  /**
   * Drains all databases. If a person named the ring, its databases serve again when the file ends.
   */
  async drain(): Promise<void> {
    const { machines, shell, named } = this.#site
    const drain = (): Promise<void> => drainNodes(shell, machines)
    if (named === undefined) return drain()
    const { onInstance, restart } = named
    const hosts = machines.map(({ instanceId, address }) => ({ instanceId, address }))
    await this.#context.run.journal.change(
      {
        scope: 'file',
        action: `drain ${hosts.map(({ instanceId }) => instanceId).join(', ')}`,
        undo: { kind: 'restart-databases', hosts, onInstance, restart },
      },
      drain,
    )
  }

  /** Restarts all databases at once and waits for their ring. */
  async restart(): Promise<void> {
    const { machines, shell, restart } = this.#site
    await Promise.all(machines.map((machine) => restartDatabase(shell, machine, restart)))
    await this.awaitRing()
  }

  /** The number of rows. */
  get rows(): number {
    return this.#rows
  }

  /**
   * Digests of the data set on each machine, in the order of the machines. They are read once. The
   * data set is written only once, and nobody can be asked after the machines are drained.
   */
  digests(): Promise<readonly TableDigest[]> {
    this.#digests ??= this.digestsNow()
    return this.#digests
  }

  /** A digest of every file of each database, its path and its content, by machine. */
  fingerprints(): Promise<string[]> {
    return Promise.all(
      this.machines.map((machine) =>
        runOn(this.shell, machine, fingerprintScript(this.#site.data), FINGERPRINT_MS),
      ),
    )
  }

  /** Clients that write to every machine until they are stopped, or the machines are drained. */
  async clients(): Promise<LegacyClients> {
    const sessions = await Promise.all(this.machines.map((machine) => this.session(machine)))
    return LegacyClients.start(this.#context, sessions, LEGACY_TABLE.keyspace)
  }

  /**
   * A digest of the data set on the node of a session, from its own storage.
   *
   * @param keyspace the keyspace of the data set; default: the one where it was written
   */
  digest(
    session: PodSession,
    address: string,
    keyspace: string = LEGACY_TABLE.keyspace,
  ): Promise<TableDigest> {
    const parts = Math.max(1, Math.ceil((this.#rows * ROW_BYTES) / PART_BYTES))
    const { table } = LEGACY_TABLE
    return digestTable(session, address, { keyspace, table, key: 'id', value: 'body', parts })
  }

  /** The same digests, read anew. */
  async digestsNow(): Promise<TableDigest[]> {
    const digests: TableDigest[] = []
    for (const machine of this.machines) {
      await using session = await this.session(machine)
      digests.push(await this.digest(session, machine.address))
    }
    return digests
  }

  /** A CQL connection with the node of one machine. */
  session(machine: LegacyMachine): Promise<PodSession> {
    return PodSession.openThrough(() => openTunnel(this.shell, machine, CQL_PORT), {
      pod: machine.instanceId,
      uid: machine.instanceId,
    })
  }

  /** The ring in the view of one machine's node. A drained node reports the ring as it was then. */
  async ringOf(machine: LegacyMachine): Promise<RingMember[]> {
    return parseStatus(await runOn(this.shell, machine, 'nodetool status'))
  }

  /** Waits until every machine is up in the ring and takes writes, in the view of the first one. */
  async awaitRing(): Promise<void> {
    const [first] = this.machines
    if (!first) return
    const count = this.machines.length
    await until(
      { what: `a ring of ${count} legacy machines`, budget: 'ringUp', intervalMs: 2000 },
      async () => {
        try {
          const members = await this.ringOf(first)
          const well = members.filter(({ up, state }) => up && state === 'normal')
          return well.length === count || members.map(({ address, state }) => `${address} ${state}`)
        } catch (error) {
          if (error instanceof ZonefallError) return error.message
          throw error
        }
      },
    )
  }

  /**
   * Drops the data that an earlier run wrote to a ring that outlives the run. It also deletes the
   * data from the disks, because Cassandra makes a snapshot of dropped tables.
   *
   * @throws InconclusiveError when the ring has data of other people
   */
  async #forget(session: PodSession): Promise<void> {
    const { keyspace } = LEGACY_TABLE
    const { rows } = await session.execute(
      'SELECT keyspace_name FROM system_schema.keyspaces',
      [],
      { consistency: 'ONE' },
    )
    const others = rows
      .map((row) => String(row['keyspace_name']))
      .filter((name) => !/^system($|_)/.test(name) && name !== keyspace)
    if (others.length > 0) {
      throw new InconclusiveError(
        `The legacy ring in the settings has the keyspaces ${others.join(', ')}: it may be one that somebody needs.`,
        { hint: 'Name a ring without data of others: scenarios drain and restart it.' },
      )
    }
    await makeTables(session, 'the end of the last legacy data set', [
      `DROP KEYSPACE IF EXISTS ${keyspace}`,
    ])
    const clear = `nodetool clearsnapshot ${keyspace}`
    await Promise.all(this.machines.map((machine) => runOn(this.shell, machine, clear)))
  }

  async #write(datacenter: string): Promise<void> {
    const [first] = this.machines
    if (!first) return
    await using session = await this.session(first)
    const { keyspace, table } = LEGACY_TABLE
    if (this.#site.named !== undefined) await this.#forget(session)
    const schema = legacySchema(keyspace, datacenter, this.machines.length)
    await makeTables(session, 'the table of the legacy data set', schema)
    const seed = createHash('sha256').update(this.#context.run.seed).digest().subarray(0, 16)
    const zeroes = Buffer.alloc(ROW_BYTES)
    let next = 0
    const write = async (): Promise<void> => {
      for (let id = next++; id < this.#rows; id = next++) {
        const iv = Buffer.alloc(16)
        iv.writeUInt32BE(id)
        // Random bytes from the seed. Data that can be compressed would take less space than its
        // size says.
        const body = createCipheriv('aes-128-ctr', seed, iv).update(zeroes)
        await session.execute(
          `INSERT INTO ${keyspace}.${table} (id, body) VALUES (${id}, ?)`,
          [body],
          { consistency: 'ALL' },
        )
      }
    }
    await Promise.all(Array.from({ length: WRITERS }, write))
  }
}

/**
 * Statements that make a keyspace with a copy on each of this many nodes, and the data set's table
 * in it.
 */
export const legacySchema = (keyspace: string, datacenter: string, copies: number): string[] => [
  `CREATE KEYSPACE ${keyspace} WITH replication = {'class': 'NetworkTopologyStrategy', ${cqlString(datacenter)}: ${copies}}`,
  // No replica may fetch missing rows from another while it is examined.
  `CREATE TABLE ${keyspace}.${LEGACY_TABLE.table} (id int PRIMARY KEY, body blob) WITH speculative_retry = 'NONE' AND read_repair_chance = 0 AND dclocal_read_repair_chance = 0`,
]
