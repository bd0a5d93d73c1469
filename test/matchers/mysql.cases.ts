import { setTimeout as delay } from 'node:timers/promises'
import type { Bench, Cases } from './frame.ts'
import { type MySqlWorld, mysqlWorld } from './mysql-servers.ts'

type Change = (world: MySqlWorld) => unknown

const asItIs: Change = () => undefined
const primaryWith =
  (parts: Partial<MySqlWorld['primary']>): Change =>
  ({ primary }) =>
    Object.assign(primary, parts)
const replicaWith =
  (parts: Partial<MySqlWorld['replica']>): Change =>
  ({ replica }) =>
    Object.assign(replica, parts)
const clientSays =
  (clientError: string): Change =>
  (world) =>
    Object.assign(world, { clientError })
const unreachable = clientSays("ERROR 2005 (HY000): Unknown MySQL server host 'db-0.db'")
const cutOff = clientSays('ERROR 2013 (HY000): Lost connection to MySQL server during query')
const noReaders: Change = (world) => Object.assign(world, { readers: [] })

async function changed(bench: Bench, change: Change, servers?: number) {
  const world = await mysqlWorld(bench, servers)
  change(world)
  return world.mysql
}

const replicates = (change: Change, servers?: number) => async (bench: Bench) =>
  bench.expect(await changed(bench, change, servers)).toReplicate()

const isReadFrom =
  (indexes: number[], change = asItIs) =>
  async (bench: Bench) =>
    bench.expect(await changed(bench, change)).toBeReadFrom(indexes)

const refusesWrites = (change: Change) => async (bench: Bench) =>
  bench.expect(await changed(bench, change)).toRefuseWrites()

const replicaRefuses = (change: Change) => async (bench: Bench) => {
  const mysql = await changed(bench, change)
  await bench.expect(mysql).toRefuseWritesOn(await mysql.pod(1))
}

const hasErrant = (rows: string[], change: Change) => async (bench: Bench) => {
  const mysql = await changed(bench, change)
  const missingOn = await mysql.pod(1)
  await bench.expect(mysql).toHaveErrantTransactionsOn(await mysql.pod(0), { missingOn, rows })
}
const oneErrant = primaryWith({ gtids: ['uuid-100:1', 'uuid-100:2'], messages: ['open'] })

const leftOpen = (change: Change) => async (bench: Bench) => {
  const mysql = await changed(bench, change)
  await bench.expect(mysql).toHaveLeftOpen({ answer: mysql.tryToWrite('open') })
}

const hasNothing = (change: Change) => async (bench: Bench) => {
  const world = await mysqlWorld(bench)
  const lost = await world.mysql.pod(0)
  change(world)
  await bench.expect(world.mysql).toHaveNothingOn(lost)
}

/** The matchers of rows that were written before the change, and the replica's pod. */
async function written(bench: Bench, texts: string[], change: Change) {
  const world = await mysqlWorld(bench)
  const rows = bench.expect(await world.mysql.write(texts))
  change(world)
  return { rows, replica: await world.mysql.pod(1) }
}
const TWO = ['one', 'two']
const replicaLacksTwo = replicaWith({ messages: ['one'] })

const readsBack =
  (texts: string[], change = asItIs) =>
  async (bench: Bench) =>
    (await written(bench, texts, change)).rows.toReadBack()

const onEveryServer =
  (texts: string[], change = asItIs) =>
  async (bench: Bench) =>
    (await written(bench, texts, change)).rows.toBeOnEveryServer()

const onReplica =
  (texts: string[], change = asItIs) =>
  async (bench: Bench) => {
    const { rows, replica } = await written(bench, texts, change)
    await rows.toBeOn(replica)
  }

const lossMeasured =
  (texts: string[], change = asItIs) =>
  async (bench: Bench) => {
    const { rows, replica } = await written(bench, texts, change)
    await rows.toHaveTheirLossMeasuredOn(replica)
  }

/** The matchers of a primary that was watched for a second, in which its counters became these. */
async function watched(bench: Bench, semisync: Record<string, string | number>) {
  const { mysql, primary } = await mysqlWorld(bench)
  const protection = await mysql.watchProtection(await mysql.pod(0))
  Object.assign(primary.semisync, semisync)
  await delay(1000)
  return bench.expect(protection)
}

const held =
  (semisync: Record<string, number>, afterMs = 0) =>
  async (bench: Bench) =>
    (await watched(bench, semisync)).toHaveHeldUntil({
      stoodStillAtMs: performance.now() + afterMs,
    })

const lapsed = (semisync: Record<string, string | number>) => async (bench: Bench) =>
  (await watched(bench, semisync)).toHaveLapsed()

const holdsAgain = (semisync: Record<string, string | number>) => async (bench: Bench) =>
  (await watched(bench, semisync)).toHoldAgain()

export const cases: Cases = {
  'MySqlExpectations.toReplicate': [
    ['true', /1 replicas follow/, replicates(asItIs)],
    ['false', /db-1 does not replicate/, replicates(replicaWith({ isFollowing: false }))],
    ['false', /db-1, a replica, takes writes/, replicates(replicaWith({ isReadOnly: false }))],
    ['empty', /nothing to look at\. 0 replicas/, replicates(asItIs, 1)],
  ],
  'MySqlExpectations.toBeReadFrom': [
    ['true', /100 served 20, 101 served 20/, isReadFrom([0, 1])],
    ['false', /100 served 20, 101 served 20/, isReadFrom([1])],
    ['empty', /one or more indexes/, isReadFrom([], noReaders)],
    ['empty', /none was served/, isReadFrom([0], noReaders)],
    ['unknown', /Not every connection was served/, isReadFrom([0, 1], unreachable)],
  ],
  'MySqlExpectations.toRefuseWritesOn': [
    ['true', /Server 101 says: .*1290/, replicaRefuses(asItIs)],
    ['false', /db-1 took a write/, replicaRefuses(replicaWith({ isReadOnly: false }))],
    // The table doesn't exist.
    ['empty', /Error 1146/, replicaRefuses(replicaWith({ writeError: 1146 }))],
  ],
  'MySqlExpectations.toHaveErrantTransactionsOn': [
    ['true', /came back with uuid-100:2/, hasErrant(['open'], oneErrant)],
    ['false', /has 0 transactions that db-1 has not/, hasErrant(['open'], asItIs)],
    ['empty', /nothing to look at/, hasErrant([], asItIs)],
  ],
  'MySqlExpectations.toHaveLeftOpen': [
    ['true', /was told: ERROR 2013/, leftOpen(cutOff)],
    ['false', /was acknowledged/, leftOpen(asItIs)],
    ['empty', /never waited: ERROR 2005/, leftOpen(unreachable)],
    ['empty', /never waited: ERROR 1290/, leftOpen(clientSays('ERROR 1290 (HY000): read-only'))],
  ],
  'MySqlExpectations.toHaveNothingOn': [
    [
      'true',
      /on vol-new without a row/,
      hasNothing(primaryWith({ volumeId: 'vol-new', messages: undefined })),
    ],
    ['false', /has the rows still/, hasNothing(primaryWith({ volumeId: 'vol-new' }))],
    ['false', /on volume vol-0 still/, hasNothing(primaryWith({ messages: undefined }))],
    [
      'empty',
      /no volume yet/,
      hasNothing(primaryWith({ volumeId: undefined, messages: undefined })),
    ],
  ],
  'MySqlExpectations.toRefuseWrites': [
    ['true', /was told: ERROR 2005/, refusesWrites(unreachable)],
    ['false', /was acknowledged/, refusesWrites(asItIs)],
    ['empty', /without a word/, refusesWrites(cutOff)],
  ],
  'MessagesExpectations.toReadBack': [
    ['true', /2 rows were read on each of 20/, readsBack(TWO)],
    ['false', /“two” was read 10 times of 20/, readsBack(TWO, replicaLacksTwo)],
    // The primary's two copies of a row must not make up for the replica.
    [
      'false',
      /“one” was read 10 times of 20/,
      readsBack(['one', 'one'], replicaWith({ messages: [] })),
    ],
    ['false', /Nobody serves db/, readsBack(TWO, unreachable)],
    ['empty', /nothing to look at\. 0 rows/, readsBack([])],
  ],
  'MessagesExpectations.toBeOnEveryServer': [
    ['true', /2 rows are on each of db-0, db-1/, onEveryServer(TWO)],
    ['false', /On db-1 the row “two” is missing/, onEveryServer(TWO, replicaLacksTwo)],
    ['false', /On db-1 the row “one” is missing/, onEveryServer(['one', 'one'], replicaLacksTwo)],
    ['empty', /nothing to look at\. 0 rows/, onEveryServer([])],
    ['unknown', /db-1 did not catch up/, onEveryServer(TWO, replicaWith({ isFollowing: false }))],
  ],
  'MessagesExpectations.toBeOn': [
    ['true', /2 rows are on db-1/, onReplica(TWO)],
    ['false', /the row “two” is missing/, onReplica(TWO, replicaLacksTwo)],
    ['false', /the row “one” is missing/, onReplica(['one', 'one'], replicaLacksTwo)],
    ['empty', /nothing to look at\. 0 rows/, onReplica([])],
  ],
  'MessagesExpectations.toHaveTheirLossMeasuredOn': [
    ['true', /1 of 2 acknowledged rows are lost/, lossMeasured(TWO, replicaLacksTwo)],
    ['unknown', /has all 2 rows/, lossMeasured(TWO)],
    ['empty', /has all 0 rows/, lossMeasured([])],
  ],
  'ProtectionExpectations.toHaveHeldUntil': [
    ['true', /in 5 groups, and none was given up/, held({ yes_tx: 5 })],
    ['false', /that no replica had, in 1 group/, held({ yes_tx: 5, no_tx: 1 })],
    ['empty', /Nothing was committed/, held({})],
    ['empty', /before the watch began/, held({ yes_tx: 5 }, -5000)],
    ['unknown', /nobody knows whether a commit was given up/, held({ yes_tx: 5 }, 20_000)],
  ],
  'ProtectionExpectations.toHaveLapsed': [
    ['true', /unprotected, in 3 groups/, lapsed({ status: 'OFF', no_tx: 3 })],
    ['false', /wait for a replica still/, lapsed({ yes_tx: 3 })],
    ['empty', /No commit was acknowledged/, lapsed({ status: 'OFF' })],
  ],
  'ProtectionExpectations.toHoldAgain': [
    ['true', /wait for 1 replica again/, holdsAgain({})],
    ['false', /commits wait for none/, holdsAgain({ status: 'OFF' })],
    ['empty', /commits wait for none/, holdsAgain({ clients: 0 })],
  ],
}
