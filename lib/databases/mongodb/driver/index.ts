import { type MongoClient, MongoServerError, MongoServerSelectionError } from 'mongodb'
import type { Connection, ConnectOptions, Driver } from '../../../traffic/driver/index.ts'
import type { Details, Options } from '../review.ts'
import { connect, isLoginError, logIn } from './connect.ts'
import { hello, memberStatus } from './member.ts'
import { promote } from './promote.ts'
import { openSession } from './query-session.ts'
import { readStorage } from './storage.ts'

const driver: Driver<Options, Details> = {
  shared: true,
  async open(to) {
    const isAnonymous = to.role === 'member' && !(await hasAccounts(to))
    return connectionOf(await (isAnonymous ? connect(to) : logIn(to)), to)
  },
  async inspect(to) {
    await using client = await ((await hasAccounts(to)) ? logIn(to) : connect(to))
    return await readStorage(client)
  },
  openSession,
  promote,
  // A primary that steps down may report an error for a write that it has applied.
  isRefusal: (error) => error instanceof MongoServerSelectionError,
  isLoginError,
}
export default driver

/** An arbiter has no accounts, and a new member has not copied them yet. */
async function hasAccounts(to: ConnectOptions<Options>): Promise<boolean> {
  await using client = await connect(to)
  const { ismaster, secondary = false } = await hello(client)
  return ismaster || secondary
}

/** All sets are in one collection, as documents with the `_id` `"set"id`. */
function connectionOf(client: MongoClient, to: ConnectOptions<Options>): Connection<Details> {
  const { dataName, login, options } = to
  const database = client.db(login.credentials?.database ?? dataName)
  const ids = database.collection<{ _id: string }>(dataName)
  const concern = concernOf(options, to.timeoutMs)
  // Only this event tells which member got a write.
  const sentTo = new Map<unknown, string>()
  client.on('commandStarted', ({ commandName, command, address }) => {
    if (commandName === 'insert') sentTo.set(command['comment'], address)
  })
  return {
    async setUp(): Promise<void> {
      await database.createCollection(dataName, concern).catch(unless('NamespaceExists'))
    },
    async tearDown(): Promise<void> {
      await ids.drop().catch(unless('NamespaceNotFound'))
    },
    async add(set, id): Promise<{ server: string }> {
      const key = `${JSON.stringify(set)}${id}`
      try {
        await ids.insertOne({ _id: key }, { ...concern, comment: key })
        return { server: sentTo.get(key) ?? to.host }
      } finally {
        sentTo.delete(key)
      }
    },
    async list(set): Promise<string[]> {
      const prefix = JSON.stringify(set)
      // `#` is the character after the closing quote.
      const range = { _id: { $gte: prefix, $lt: `${prefix.slice(0, -1)}#` } }
      // The level `majority`, which may be the set's default, would hide fresh writes with w: 1.
      const found = ids.find(range, { readConcern: 'local', batchSize: 100_000 })
      return (await found.toArray()).map(({ _id: key }) => key.slice(prefix.length))
    },
    status: () => memberStatus(client),
    close: () => client.close(),
  }
}

function concernOf({ w, journal }: Options, wtimeoutMS: number): object {
  // Without a limit, the server would keep a connection for each write that waits.
  return w === 'default' ? {} : { writeConcern: { w, journal, wtimeoutMS } }
}

function unless(codeName: string): (error: unknown) => void {
  return (error) => {
    if (!(error instanceof MongoServerError) || error.codeName !== codeName) throw error
  }
}
