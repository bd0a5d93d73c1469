import { budgetMs } from '../../../base/std/budgets.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import type { PodConnection } from '../../sql/pod-connection.ts'
import { hasApplied, type LogPosition, replicaStatus, wordsOf } from './replication.ts'

/** Makes a replica stop receiving from its primary. It keeps serving reads. @throws SqlError */
export async function stopReceiving(replica: PodConnection): Promise<void> {
  const words = await wordsOf(replica)
  await replica.query(`STOP ${words.replica} IO_THREAD`)
}

/** Makes a replica receive again, from the point where it stopped. @throws SqlError */
export async function startReceiving(replica: PodConnection): Promise<void> {
  const words = await wordsOf(replica)
  await replica.query(`START ${words.replica} IO_THREAD`)
}

/**
 * Makes a replica a primary. It stops receiving, applies everything that it has received, forgets
 * its old primary and takes writes. Its configuration stays that of a replica, so it refuses writes
 * again after a restart.
 *
 * @returns how much of the old primary's log it had received
 * @throws InconclusiveError when it can't apply everything, because a promotion would then lose the
 *   rest
 * @throws SqlError
 */
export async function promote(replica: PodConnection): Promise<LogPosition> {
  const before = await replicaStatus(replica)
  if (!before) throw new InconclusiveError(`${replica.pod} is not a replica.`)
  await stopReceiving(replica)
  const { received } = (await replicaStatus(replica)) ?? before
  const seconds = Math.round(budgetMs('replicaCatchesUp') / 1000)
  if (!(await hasApplied(replica, received, seconds))) {
    throw new InconclusiveError(
      `${replica.pod} has not applied all that it had received until ${received.file} ${received.position}.`,
      { hint: 'RESET REPLICA would throw the rest away; see its Last_SQL_Error.' },
    )
  }
  await forgetPrimary(replica)
  return received
}

/**
 * Ends replication and makes a server take writes, even if it had not applied everything. @throws
 * SqlError
 */
async function forgetPrimary(replica: PodConnection): Promise<void> {
  const words = await wordsOf(replica)
  // With several workers, it first waits a minute for the rest of a transaction that was cut off.
  await replica.query(`STOP ${words.replica}`, [], budgetMs('replicaCatchesUp'))
  await replica.query(`RESET ${words.replica} ALL`)
  await replica.query('SET GLOBAL read_only = OFF')
}
