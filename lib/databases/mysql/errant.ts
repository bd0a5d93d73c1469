import { executedGtids, gtidsMissing, gtidsOf } from './driver/gtids.ts'
import { serverFacts } from './driver/replication.ts'
import { IdentityError } from '../../base/model/errors.ts'
import { conclude, type Findings } from '../../runner/scenario/checks.ts'
import type { PodHandle } from '../../runner/scenario/pods/pod-handle.ts'
import { connectionWith } from './connections.ts'

export interface ErrantOptions {
  /** The promoted server, whose rows are the valid ones. */
  readonly missingOn: PodHandle
  /** The rows that these transactions inserted, one each. */
  readonly rows: readonly string[]
}

const SELECT = 'SELECT message FROM test.messages'

/**
 * Checks that an old primary that came back has transactions that the promoted server never had.
 * They must be exactly the expected ones, with its own UUID and these rows. No client was promised
 * them. The report also says whether the old primary takes writes. If it does, there are two
 * primaries.
 */
export async function toHaveErrantTransactions(
  old: PodHandle,
  options: ErrantOptions,
): Promise<void> {
  const { context, deployment } = old
  const { missingOn: promoted, rows } = options
  await context.seams.beforeReplicaReads(context, deployment)
  const [mine, theirs] = await Promise.all([
    connectionWith(context, deployment, old.name),
    connectionWith(context, deployment, promoted.name),
  ])
  const [facts, executed, counted] = await Promise.all([
    serverFacts(mine),
    executedGtids(mine),
    executedGtids(theirs),
  ])
  const errant = gtidsOf(await gtidsMissing(theirs, executed, counted))
  const [had, has] = await Promise.all(
    [mine, theirs].map(
      async (server) => new Set((await server.query(SELECT)).map(({ message }) => String(message))),
    ),
  )
  const extraRows = [...(had ?? [])].filter((text) => has?.has(text) !== true)
  conclude(context.control, 'errant transactions are named', IdentityError, {
    ...errantFindings(
      {
        old: old.name,
        promoted: promoted.name,
        serverUuid: facts.serverUuid,
        takesWrites: !facts.isReadOnly,
        errant,
        extraRows,
      },
      rows,
    ),
    hint: 'Compare @@gtid_executed of both servers.',
  })
}

/** The differences between an old primary and the server that was promoted in its place. */
export interface ErrantView {
  readonly old: string
  readonly promoted: string
  /** UUID of the old primary. */
  readonly serverUuid: string | undefined
  readonly takesWrites: boolean
  /** Transactions that the promoted server doesn't have, as GTIDs. */
  readonly errant: readonly string[]
  /** Rows that the promoted server doesn't have. */
  readonly extraRows: readonly string[]
}

/**
 * Checks that an old primary has exactly one extra transaction for each of these rows. The
 * transactions must have begun on the old primary itself, and it must have no other extra row. No
 * client was promised these rows.
 */
export function errantFindings(view: ErrantView, rows: readonly string[]): Findings {
  const { old, promoted, serverUuid, takesWrites, errant, extraRows } = view
  const named = errant.join(', ')
  return {
    wrong: [
      ...(errant.length === rows.length
        ? []
        : [
            `${old} has ${errant.length} transactions that ${promoted} has not, not ${rows.length}: ${named || 'none'}.`,
          ]),
      ...errant
        .filter((gtid) => !gtid.startsWith(`${serverUuid}:`))
        .map((gtid) => `Transaction ${gtid} did not begin on ${old}.`),
      ...rows
        .filter((text) => !extraRows.includes(text))
        .map((text) => `The row “${text}” is not on ${old} alone.`),
      ...extraRows
        .filter((text) => !rows.includes(text))
        .map((text) => `The row “${text}” is on ${old} alone, too.`),
    ],
    summary:
      `${old} came back with ${named}, which ${promoted} never had: ` +
      `${extraRows.map((text) => `“${text}”`).join(', ')}. ` +
      (takesWrites ? 'It takes writes: there are two primaries.' : 'It refuses writes.'),
    data: { ...view },
  }
}
