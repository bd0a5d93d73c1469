import { within } from '../../../base/std/poll.ts'
import type { PodSession } from './pod-session.ts'

/**
 * The time limit for one change of the schema. The driver waits up to 20 s until all nodes have it.
 */
const CHANGE_MS = 30_000

/**
 * Makes keyspaces and tables. All nodes have them when this returns.
 *
 * @param what the things that are made, as the subject of a sentence
 * @throws CqlError
 * @throws WaitTimeoutError
 */
export async function makeTables(
  session: PodSession,
  what: string,
  statements: readonly string[],
): Promise<void> {
  const budgetMs = statements.length * CHANGE_MS
  await within({ what: `${what} on every node`, budget: 'cqlQuery', budgetMs }, async () => {
    for (const statement of statements) {
      await session.execute(statement, [], { consistency: 'QUORUM' })
    }
  })
}
