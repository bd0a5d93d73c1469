import { type ClientSession, type Db, type Document, MongoServerError } from 'mongodb'
import {
  type QuerySession,
  type SessionOptions,
  UnsupportedError,
} from '../../../traffic/driver/index.ts'
import type { Options } from '../review.ts'
import { logIn } from './connect.ts'
import { hello } from './member.ts'

/** A connection for a scenario's own commands. Like mongosh, it falls back on the database `test`. */
export async function openSession(to: SessionOptions<Options>): Promise<QuerySession> {
  const client = await logIn(to)
  const name = to.database ?? to.login.credentials?.database ?? 'test'
  return {
    role: async () => ((await hello(client)).ismaster ? 'primary' : 'replica'),
    async command(command) {
      if (typeof command !== 'object' || command === null || Array.isArray(command)) {
        throw new UnsupportedError("A command of MongoDB is a document: { find: 'orders' }.")
      }
      // A cursor belongs to the session that opened it.
      return client.withSession((session) => run(client.db(name), command, session))
    },
    codeOf: (error) =>
      error instanceof MongoServerError ? (error.codeName ?? String(error.code)) : undefined,
    syntaxErrorCode: 'CommandNotFound',
    close: () => client.close(),
  }
}

async function run(database: Db, command: Document, session: ClientSession): Promise<unknown> {
  const reply = await database.command(command, { session })
  // A write that failed still has `ok: 1`.
  const failure: Document | undefined = reply['writeErrors']?.[0] ?? reply['writeConcernError']
  if (failure) throw new MongoServerError(failure)
  let cursor: Cursor | undefined = reply['cursor']
  if (!cursor?.firstBatch) return reply
  const batches = [cursor.firstBatch]
  const collection = cursor.ns.slice(cursor.ns.indexOf('.') + 1)
  while (cursor && String(cursor.id) !== '0') {
    const getMore = BigInt(String(cursor.id))
    cursor = (await database.command({ getMore, collection }, { session }))['cursor']
    batches.push(cursor?.nextBatch ?? [])
  }
  return batches.flat()
}

interface Cursor {
  readonly id: number | { toString(): string }
  readonly ns: string
  readonly firstBatch?: readonly Document[]
  readonly nextBatch?: readonly Document[]
}
