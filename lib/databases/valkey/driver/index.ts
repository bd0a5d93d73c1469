import {
  type Connection,
  type ConnectOptions,
  type Driver,
  type MemberStatus,
  UnsupportedError,
} from '../../../driver/index.ts'
import type { Details, Options } from '../review.ts'
import { readPersistence } from './persistence.ts'
import { promote } from './promote.ts'
import { querySessionOf } from './query-session.ts'
import { findPrimary, sentinelStatus } from './sentinel.ts'
import { info, isLoginError, isReply, logIn, type Session, startSession } from './session.ts'

const driver: Driver<Options, Details> = {
  open: (to) =>
    startSession(to, async (session) =>
      connectionOf(session, to, to.helper === undefined ? await greet(session, to) : undefined),
    ),
  inspect: (to) =>
    startSession(to, async (session) => {
      await greet(session, to)
      return readPersistence(session).finally(session.close)
    }),
  openSession: (to) =>
    startSession(to, async (session) => {
      await greet(session, to)
      if (to.database !== undefined) await session.send('SELECT', to.database)
      return querySessionOf(session)
    }),
  locate: async (to) => (to.role === 'write' ? findPrimary(to) : undefined),
  promote,
  isRefusal: (error) => isReply(error, /^(READONLY|NOREPLICAS|LOADING|MASTERDOWN|MISCONF|OOM) /),
  isFull: (error) => isReply(error, /max number of clients/),
  isLoginError,
}
export default driver

/** Logs in, checks that the server can play its role, and returns its name. */
async function greet(session: Session, { login, role }: ConnectOptions<Options>): Promise<string> {
  const { credentials } = login
  if (credentials) await logIn(session, credentials.username, credentials.password)
  const fields = await info(session, 'server', 'cluster', 'replication')
  if (fields.get('cluster_enabled') === '1') {
    throw new UnsupportedError(
      'This server is part of a Redis Cluster or Valkey Cluster. zonefall tests only one primary with its replicas. `zonefall survey` shows where the pods are.',
    )
  }
  if (role === 'write') assertPrimary(fields)
  if (credentials?.database !== undefined) await session.send('SELECT', credentials.database)
  return `the server with run id ${fields.get('run_id')?.slice(0, 8)}`
}

/**
 * All sets are in one sorted set, as members `"set"id`. So `tearDown` deletes one key, and never has
 * to scan the user's keys.
 */
function connectionOf(
  session: Session,
  to: ConnectOptions<Options>,
  server: string | undefined,
): Connection<Details> {
  const { send, close } = session
  const { dataName: key } = to
  return {
    server,
    get isClosed(): boolean {
      return session.isClosed()
    },
    setUp: () => Promise.resolve(),
    async tearDown(): Promise<void> {
      await send('DEL', key)
    },
    async add(set, id): Promise<void> {
      await send('ZADD', key, '0', `${JSON.stringify(set)}${id}`)
      if (to.options.wait > 0) await waitForReplicas(session, to)
    },
    async list(set): Promise<string[]> {
      const prefix = JSON.stringify(set)
      const [members] = await Promise.all([
        // `#` is the character after the closing quote.
        send<string[]>('ZRANGEBYLEX', key, `[${prefix}`, `(${prefix.slice(0, -1)}#`),
        // A primary may have become a replica without hanging up.
        to.role === 'write' && info(session, 'replication').then(assertPrimary),
      ])
      return members.map((member) => member.slice(prefix.length))
    },
    status: () => (to.helper === undefined ? serverStatus(session) : sentinelStatus(session, to)),
    close,
  }
}

/** The primary has applied the write, so no error from here may pass for a refusal. */
async function waitForReplicas(
  { send }: Session,
  { options: { wait }, timeoutMs }: ConnectOptions<Options>,
): Promise<void> {
  const limitMs = Math.ceil(timeoutMs * 0.8)
  const count = await send<number>('WAIT', `${wait}`, `${limitMs}`).catch((error: unknown) => {
    throw new Error(`WAIT failed: ${String(error)}`, { cause: error })
  })
  if (count < wait) throw new Error(`WAIT ${wait} answered ${count}`)
}

function assertPrimary(fields: ReadonlyMap<string, string>): void {
  if (fields.get('role') !== 'master') throw new Error('not the primary')
}

async function serverStatus(session: Session): Promise<MemberStatus<Details>> {
  const fields = await info(session, 'server', 'replication', 'persistence')
  const isPrimary = fields.get('role') === 'master'
  const isLinked = isPrimary || fields.get('master_link_status') === 'up'
  return {
    isPrimary,
    isNeverPrimary: fields.get('slave_priority') === '0',
    problems: [
      ...(fields.get('loading') === '1' ? ['It is loading its data.'] : []),
      ...(isLinked ? [] : [`Its link to ${fields.get('master_host')} is down.`]),
    ],
    details: {
      runId: fields.get('run_id') ?? '',
      replicationId: fields.get('master_replid') ?? '',
      limitsLoss: fields.has('min_slaves_good_slaves'),
    },
  }
}
