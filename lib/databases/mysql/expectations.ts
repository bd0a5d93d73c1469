import { z } from 'zod'
import { serverFacts } from './driver/replication.ts'
import { SqlError } from '../sql/pod-connection.ts'
import { AvailabilityError, DataLossError, IdentityError } from '../../base/model/errors.ts'
import { readPlacement } from '../../cluster/probes/placement.ts'
import { pollOrLast } from '../../base/std/poll.ts'
import type { DatabaseFixture } from '../../runner/scenario/database-fixture.ts'
import type { ClientAnswer, MySqlClient } from './client.ts'
import { type ErrantOptions, toHaveErrantTransactions } from './errant.ts'
import { mysqlHosts } from './hosts.ts'
import { findPrimary, replicationProblem } from './database.ts'
import { PlacementExpectations } from '../../runner/scenario/pods/placement-expectations.ts'
import type { PodHandle } from '../../runner/scenario/pods/pod-handle.ts'
import { connectionWith } from './connections.ts'
import { namedSchema, withOptions } from '../../base/model/call-options.ts'

/**
 * The number of connections that are made to find out which servers a Service leads to. It picks a
 * server at random for each. One of two ready servers is therefore missed once in 2^39 times.
 */
const CONNECTIONS = 40

/** What checks need of the fixture `mysql`. */
export interface CheckedMySql extends DatabaseFixture {
  client(): Promise<MySqlClient>
  tryToWrite(message: string): Promise<ClientAnswer>
}

/** Checks of `mysql`. */
export class MySqlExpectations extends PlacementExpectations {
  readonly #mysql: CheckedMySql

  constructor(mysql: CheckedMySql) {
    super(mysql)
    this.#mysql = mysql
    withOptions(this, {
      toHaveErrantTransactionsOn: [1, { missingOn: namedSchema, rows: z.array(z.string()) }],
    })
  }

  /** Only the primary takes writes. All other servers refuse them and replicate. */
  async toReplicate(): Promise<void> {
    await this.toBecomeWhole('replicas follow the primary', {
      problems: replicationProblem,
      budget: 'replicaCatchesUp',
      summary: ({ expected }) => `${expected - 1} replicas follow the primary.`,
    })
  }

  /**
   * Connections through the Service for reads reach each of these servers, and no other.
   *
   * @param indexes of their pods, 0 being the first
   */
  async toBeReadFrom(indexes: readonly number[]): Promise<void> {
    const { context } = this.#mysql
    const deployment = await context.deployment()
    const pods = indexes.map((index) => deployment.podName(index))
    const { readsFrom } = await mysqlHosts(deployment, await findPrimary(context, deployment))
    const step = `${readsFrom} leads to ${pods.join(', ')}`
    await this.check(['is read from', step], AvailabilityError, async () => {
      const facts = await Promise.all(
        pods.map(async (pod) => serverFacts(await connectionWith(context, deployment, pod))),
      )
      const expected = facts.map(({ serverId }) => String(serverId)).toSorted()
      const client = await this.#mysql.client()
      const { seen, failed, ids } = await pollOrLast(
        { what: `reads from ${expected.join(', ')} alone`, budget: 'stateVisible' },
        async () => {
          const answer = await client.runOften(readsFrom, 'SELECT @@server_id', CONNECTIONS)
          const counts = countOf(answer.ok ? answer.lines : [])
          return {
            seen: counts,
            failed: answer.ok ? undefined : answer.said,
            ids: Object.keys(counts).toSorted(),
          }
        },
        (state) => state.ids.join() === expected.join(),
      )
      const said = ids.map((id) => `${id} served ${seen[id] ?? 0}`).join(', ')
      return {
        wrong:
          failed === undefined && ids.join() !== expected.join()
            ? [`Of ${CONNECTIONS} connections ${said || 'none was served'}.`]
            : [],
        unknown: failed === undefined ? [] : [`Not every connection was served: ${failed}`],
        summary: `Of ${CONNECTIONS} connections ${said}.`,
        data: { seen },
        hint: 'Which pods are in the Service’s EndpointSlices?',
      }
    })
  }

  /** A replica refuses a write, even one by root, and says why. */
  async toRefuseWritesOn(pod: PodHandle): Promise<void> {
    const step = `${pod.name} refuses writes`
    await this.check(['refuses writes', step], AvailabilityError, async () => {
      const { context } = this.#mysql
      const connection = await connectionWith(context, pod.deployment, pod.name)
      const { serverId } = await serverFacts(connection)
      let failure: SqlError | undefined
      try {
        await connection.query('INSERT INTO test.messages VALUES (?)', ['to a replica'])
      } catch (error) {
        if (!(error instanceof SqlError)) throw error
        failure = error
      }
      const isRefused = failure?.failure === 'read-only'
      return {
        wrong: failure === undefined ? [`${pod.name} took a write.`] : [],
        unknown: failure === undefined || isRefused ? [] : [failure.message],
        summary: `Server ${serverId} says: ${failure?.message ?? ''}`,
        data: { serverId },
        hint: 'Does its configuration hold super-read-only?',
      }
    })
  }

  /**
   * An old primary that is back has transactions that no client was promised. The report names
   * them.
   */
  async toHaveErrantTransactionsOn(old: PodHandle, options: ErrantOptions): Promise<void> {
    await this.step(`name errant transactions of ${old.name}`, () =>
      toHaveErrantTransactions(old, options),
    )
  }

  /**
   * A write that waited for a replica was never acknowledged, so its client doesn't know whether
   * it was made.
   */
  async toHaveLeftOpen(write: { readonly answer: Promise<ClientAnswer> }): Promise<void> {
    const step = 'the write that waited was not acknowledged'
    await this.check(['is left open', step], DataLossError, async () => {
      const answer = await write.answer
      return {
        wrong: answer.ok ? ['The write was acknowledged, though no replica had it.'] : [],
        summary: answer.ok ? '' : `The client was told: ${answer.said}`,
      }
    })
  }

  /**
   * A server whose volume was lost is back under its name with another, empty volume, and takes
   * writes as if it were the primary.
   */
  async toHaveNothingOn(lost: PodHandle): Promise<void> {
    const step = `${lost.name} is back without a row`
    await this.check(['has nothing', step], IdentityError, async () => {
      const { context } = this.#mysql
      const now = await readPlacement(
        context.run.cluster,
        lost.deployment.workload.namespace,
        lost.name,
      )
      const volumes = (now?.volumes ?? []).flatMap(({ volumeId }) => volumeId ?? [])
      const connection = await connectionWith(context, lost.deployment, lost.name)
      const [found] = await connection.query("SHOW DATABASES LIKE 'test'")
      const { isReadOnly } = await serverFacts(connection)
      const kept = volumes.filter((id) => lost.identity.volumeIds.includes(id))
      return {
        unknown: volumes.length === 0 ? [`${lost.name} has no volume yet.`] : [],
        wrong: [
          ...kept.map((id) => `${lost.name} is on volume ${id} still.`),
          ...(found === undefined ? [] : [`${lost.name} has the rows still.`]),
        ],
        summary:
          `${lost.name} came back on ${volumes.join(', ')} without a row, ` +
          `and ${isReadOnly ? 'refuses' : 'takes'} writes.`,
        data: { volumes, takesWrites: !isReadOnly },
      }
    })
  }

  /** Writes to the primary's name are refused at once; no client is left waiting. */
  async toRefuseWrites(): Promise<void> {
    await this.check('writes are refused', AvailabilityError, async () => {
      const answer = await this.#mysql.tryToWrite('to nobody')
      const isRefused = !answer.ok && answer.failure === 'unreachable'
      return {
        wrong: answer.ok ? ['A write was acknowledged without a primary.'] : [],
        unknown: answer.ok || isRefused ? [] : [`The write ended without a word: ${answer.said}`],
        summary: answer.ok ? '' : `The client was told: ${answer.said}`,
      }
    })
  }
}

function countOf(lines: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {}
  for (const line of lines) counts[line] = (counts[line] ?? 0) + 1
  return counts
}
