import {
  type Connection,
  type ConnectOptions,
  type Driver,
  UnsupportedError,
} from '../../../traffic/driver/index.ts'
import type { Details, Options } from '../review.ts'
import { readPersistence } from './persistence.ts'
import { promote } from './promote.ts'
import { querySessionOf } from './query-session.ts'
import { findPrimary, sentinelStatus } from './sentinel.ts'
import { serverStatus } from './server-status.ts'
import { info, isLoginError, isReply, logIn, type Session, startSession } from './session.ts'
import { addMember, listMembers, waitForReplicas } from './sorted-set.ts'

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
      "This server is part of a Redis Cluster or Valkey Cluster, which its objects don't show. Name that database: --manifests valkey-cluster=PATH, or with --existing the setting database: 'valkey-cluster'",
    )
  }
  if (role === 'write') assertPrimary(fields)
  if (credentials?.database !== undefined) await session.send('SELECT', credentials.database)
  return `the server with run id ${fields.get('run_id')?.slice(0, 8)}`
}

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
      await addMember(session, key, set, id)
      await waitForReplicas(session, to)
    },
    async list(set): Promise<string[]> {
      const [ids] = await Promise.all([
        listMembers(session, key, set),
        // A primary may have become a replica without hanging up.
        to.role === 'write' && info(session, 'replication').then(assertPrimary),
      ])
      return ids
    },
    status: () => (to.helper === undefined ? serverStatus(session) : sentinelStatus(session, to)),
    close,
  }
}

function assertPrimary(fields: ReadonlyMap<string, string>): void {
  if (fields.get('role') !== 'master') throw new Error('not the primary')
}
