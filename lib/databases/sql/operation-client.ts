import { z } from 'zod'
import type { OperationAnswer, PlannedOperation } from '../../model/operation.ts'
import { loginFiles, readLoginFiles } from '../login/login-files.ts'
import type { DatabaseLogin } from '../login/login.ts'
import type { KnownAddresses } from './connecting.ts'
import { type Attempt, type OperationConnection, OperationWorkers } from './operation-workers.ts'
import { onPrimaryBehindProxy } from './proxied-attempt.ts'
import { send } from './sql-operations.ts'

/** The settings with which clients reach a database that speaks SQL. */
export const sqlAccess = z.object({
  /**
   * Name or address of the server that takes writes. Reads of the latest value also go there. If the
   * name has several addresses, the clients look for this server among them.
   */
  writesTo: z.string(),
  /** Address of a Service for servers that may lag. The other reads go there. */
  readsFrom: z.string(),
  port: z.int(),
  /**
   * Set if the clients stand for the user's application. They then remember what DNS said, and their
   * reads have connections of their own, so that writes that hang don't hold them up.
   */
  application: z.object({ readPort: z.int(), isProxied: z.boolean() }).exactOptional(),
  /** The time limit of an operation from its start, connecting included. */
  deadlineMs: z.number().positive(),
  /** The login files that the database asks for; absent: no password. */
  login: loginFiles.exactOptional(),
})
export type SqlAccess = z.infer<typeof sqlAccess>

/** The deadline of an operation, unless a load sets another. */
export const OPERATION_DEADLINE_MS = 5000

/** The address and the login of a server. */
export interface ServerAddress {
  readonly host: string
  readonly port: number
  readonly login: DatabaseLogin
  /** Whether only a server that takes writes will do. */
  readonly mustTakeWrites: boolean
  /** Whether a proxy answers. Its connections belong to no server, and take no settings. */
  readonly isProxied: boolean
  readonly known: KnownAddresses | undefined
}

/** The things that differ between database servers. */
export interface SqlServerKind {
  /** Connects within a time limit. @throws the reason why it can't */
  readonly open: (address: ServerAddress, limitMs: number) => Promise<OperationConnection>
  /** Whether an error's code says that the server refused a statement or rolled it back. */
  readonly isRefusal: (code: string, error: unknown) => boolean
  /** The code of a server that has no free connection. */
  readonly fullCode: string
  /** A statement that returns the server's `id`, and whether it `refuses` writes. */
  readonly identity: string
  /** Writes a register: its name, value and time. The newest time wins. */
  readonly upsert: string
}

/**
 * The highest number of connections from one zone to the primary. Servers keep working on commits
 * that wait for a replica after their clients have given up, and keep their connections for that
 * time. MySQL does so for ten seconds by default. In that time, three zones give up twice as many
 * connections as they have open. The total stays below the 151 connections of a MySQL server.
 */
const MAX_TO_PRIMARY = 12
/** The same for an application's reads from the primary, which wait for no replica. */
const MAX_READS_OF_PRIMARY = 8
/**
 * The highest number of connections from one zone to the replicas. It is high because half of the
 * servers may be silent, while the others must still be used.
 */
const MAX_TO_REPLICAS = 32

/**
 * Runs the operations of workloads as an application would, but hides nothing. It has no pool and
 * no retry. An operation is sent once or not at all, on a connection that no other operation uses
 * at that time. A failure is reported as a failure. `coordinator` is the server that answered, as
 * the server itself says.
 */
export class SqlOperationClient {
  readonly #writes: OperationWorkers
  readonly #latest: OperationWorkers
  readonly #lagging: OperationWorkers
  readonly #kind: SqlServerKind
  readonly #isProxied: boolean

  constructor(
    { writesTo, readsFrom, port, deadlineMs, login: files, application }: SqlAccess,
    kind: SqlServerKind,
  ) {
    const { open, isRefusal, fullCode } = kind
    const { readPort = port, isProxied = false } = application ?? {}
    const login = files === undefined ? {} : readLoginFiles(files)
    const known: KnownAddresses | undefined = application && new Map()
    const primary = { host: writesTo, port, mustTakeWrites: true, login, isProxied, known }
    const any = { ...primary, host: readsFrom, port: readPort, mustTakeWrites: false }
    const workers = (address: ServerAddress, maxConnections: number): OperationWorkers =>
      new OperationWorkers(
        { open: (limitMs) => open(address, limitMs), isRefusal, ...(application && { fullCode }) },
        { deadlineMs, maxConnections },
      )
    this.#writes = workers(primary, MAX_TO_PRIMARY)
    this.#latest = application ? workers(primary, MAX_READS_OF_PRIMARY) : this.#writes
    this.#lagging = workers(any, MAX_TO_REPLICAS)
    this.#kind = kind
    this.#isProxied = isProxied
  }

  /** Connects ahead of the first operation; each operation tries again if this fails. */
  async connect(): Promise<void> {
    await Promise.all([this.#writes.connect(), this.#lagging.connect()])
  }

  /** Does one operation and returns its outcome; never throws. */
  async run(operation: PlannedOperation): Promise<OperationAnswer> {
    const { upsert, identity } = this.#kind
    const work = (attempt: Attempt): Promise<OperationAnswer> => send(attempt, operation, upsert)
    const isRead = operation.kind.startsWith('read')
    if (isRead && operation.latest !== true) return this.#lagging.run(work)
    return (isRead ? this.#latest : this.#writes).run((attempt) =>
      this.#isProxied ? onPrimaryBehindProxy(attempt, identity, work) : work(attempt),
    )
  }

  async close(): Promise<void> {
    for (const workers of [this.#writes, this.#latest, this.#lagging]) workers.close()
    return Promise.resolve()
  }
}
