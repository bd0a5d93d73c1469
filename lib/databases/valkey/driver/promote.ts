import { setTimeout as delay } from 'node:timers/promises'
import pRetry from 'p-retry'
import {
  type ConnectOptions,
  type Switchover,
  UnsupportedError,
} from '../../../traffic/driver/index.ts'
import type { Options } from '../review.ts'
import { list, monitored } from './sentinel.ts'
import { info, isReply, logIn, type Session, startSession } from './session.ts'

type To = ConnectOptions<Options>

/** A pause ends by itself after this time. Sentinel reads a replica's offset every 10 s. */
const PAUSE_MS = 30_000

/**
 * Has Sentinel fail over to the candidate, with no lasting change of a setting and no loss of a write.
 *
 * Sentinel can't be told whom to promote. Among replicas of equal priority, it takes the one that has
 * applied the most. So the others are paused until Sentinel has seen the candidate ahead of them.
 * The primary is paused too, because it would take writes until Sentinel demotes it.
 */
export async function promote(members: Switchover<Options>): Promise<void> {
  const [helper] = members.helpers
  if (!helper) throw new UnsupportedError('Only Sentinel can switch over, and there is none.')
  await using cleanUp = new AsyncDisposableStack()
  const open = async (to: To): Promise<Session> => {
    let session = await despiteHangUps(() => connect(to))
    cleanUp.defer(() => session.close())
    const send: Session['send'] = (...command) =>
      despiteHangUps(async (attempt) => {
        if (attempt > 1) {
          session.close()
          session = await connect(to)
        }
        return session.send(...command)
      })
    return { ...session, send }
  }
  const pause = async (to: To): Promise<void> => {
    const server = await open(to)
    await server.send('CLIENT', 'PAUSE', `${PAUSE_MS}`, 'WRITE').catch(refused('CLIENT PAUSE'))
    cleanUp.defer(async () => void (await server.send('CLIENT', 'UNPAUSE')))
  }
  const endsAtMs = performance.now() + PAUSE_MS - 5000
  const until = async (failure: string, isSo: () => Promise<boolean>): Promise<void> => {
    while (!(await isSo())) {
      if (performance.now() > endsAtMs) throw new Error(`${failure} in time.`)
      await delay(100)
    }
  }

  const sentinel = await open(helper)
  const name = (await monitored(sentinel, helper)).get('name') ?? ''
  const primary = await open(members.primary)
  const candidate = await open(members.candidate)
  const runId = (await info(candidate, 'server')).get('run_id')
  const asSentinelSees = async (field: string): Promise<string> =>
    (await list(sentinel, 'REPLICAS', name))
      .find((one) => one.get('runid') === runId)
      ?.get(field) ?? ''
  const address = [await asSentinelSees('ip'), await asSentinelSees('port')]

  // Sentinel prefers the lower number, and never takes 0.
  const own = await numberOf(candidate, 'slave_priority')
  const others = await Promise.all(
    members.others.map(async (to) => {
      const session = await open(to)
      return { to, session, priority: await numberOf(session, 'slave_priority') }
    }),
  )
  const priority = Math.min(own, ...others.map((one) => one.priority || Infinity))
  const rivals = new Map(
    others.filter((one) => one.priority === priority).map(({ to, session }) => [to, session]),
  )
  if (priority !== own) {
    if (!members.mayChangeSettings) {
      throw new UnsupportedError('Sentinel prefers another replica, because of replica-priority.')
    }
    const setPriority = (value: number): Promise<unknown> =>
      candidate.send('CONFIG', 'SET', 'replica-priority', `${value}`).catch(refused('CONFIG SET'))
    await setPriority(priority)
    // The promotion writes the changed priority into the server's file.
    cleanUp.defer(async () => {
      await setPriority(own)
      await candidate.send('CONFIG', 'REWRITE').catch(() => undefined)
    })
  }

  for (const to of rivals.keys()) await pause(to)
  // The Sentinels' own messages move the offset, also if no client writes.
  await until('Sentinel did not see the candidate ahead of the other replicas', async () => {
    if (Number(await asSentinelSees('slave-priority')) !== priority) return false
    const seen = Number(await asSentinelSees('slave-repl-offset'))
    const offsets = [...rivals.values()].map((one) => numberOf(one, 'slave_repl_offset'))
    return (await Promise.all(offsets)).every((offset) => offset < seen)
  })
  await pause(members.primary)
  const end = await numberOf(primary, 'master_repl_offset')
  await until(
    'The candidate did not catch up',
    async () => (await numberOf(candidate, 'slave_repl_offset')) >= end,
  )
  await sentinel.send('SENTINEL', 'FAILOVER', name).catch(refused('SENTINEL FAILOVER'))
  await until('Sentinel did not promote the candidate', async () => {
    const named = await sentinel.send<string[]>('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', name)
    return named.join() === address.join()
  })
  // Sentinel demotes the old primary only after 8 s. Its commands to a paused replica get lost, and
  // it repeats them only after its failover-timeout.
  for (const to of [members.primary, ...rivals.keys()]) {
    await despiteHangUps(() => follow(to, address))
  }
}

/**
 * Each Sentinel hangs up on the clients of a server that it reconfigures, also after an earlier failover.
 * The end of a pause releases such commands, so it may happen several times in a row.
 */
function despiteHangUps<Result>(work: (attempt: number) => Promise<Result>): Promise<Result> {
  return pRetry(work, {
    retries: 5,
    minTimeout: 0,
    shouldRetry: ({ error }) => !isReply(error, /^/),
  })
}

/** Sends the commands with which Sentinel reconfigures a server. */
async function follow(to: To, address: readonly string[]): Promise<void> {
  const server = await connect(to)
  try {
    await server.send('REPLICAOF', ...address)
    // A server may have no file to rewrite.
    await server.send('CONFIG', 'REWRITE').catch(() => undefined)
    await server.send('CLIENT', 'KILL', 'TYPE', 'normal')
  } finally {
    server.close()
  }
}

/** A Sentinel has its own way to log in. */
function connect(to: To): Promise<Session> {
  return startSession(to, async (session) => {
    const { credentials } = to.login
    if (credentials && to.helper === undefined) {
      await logIn(session, credentials.username, credentials.password)
    }
    return session
  })
}

async function numberOf(server: Session, field: string): Promise<number> {
  return Number((await info(server, 'replication')).get(field))
}

/** The login may lack the right, the command may be renamed, or the server older than 6.2. */
function refused(command: string): (error: unknown) => never {
  return (error) => {
    if (!isReply(error, /^(NOPERM|ERR) /)) throw error
    throw new UnsupportedError(`${command} was refused: ${String(error)}`, { cause: error })
  }
}
