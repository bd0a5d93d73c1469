import { type Document, MongoServerError } from 'mongodb'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { ConnectOptions } from '../../../traffic/driver/index.ts'
import { askMember, connectOptions } from '../../../traffic/driver/testing/connect-options.ts'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import { writeThrough } from '../../../traffic/driver/testing/write-through.ts'
import type { Options } from '../review.ts'
import { connect } from './connect.ts'
import driver from './index.ts'
import { promote } from './promote.ts'

type To = ConnectOptions<Options>

let image: LabImage
let a: To, b: To, c: To, low: To

async function start(): Promise<To> {
  const address = await freeAddress()
  const { port } = address
  await image.run('mkdir', `/${port}`)
  const line = `mongod --port ${port} --dbpath /${port} --wiredTigerCacheSizeGB 0.25 --replSet s`
  await image.serve(address, ...line.split(' '))
  return connectOptions<Options>({ ...address, role: 'member', options: { w: 1 } })
}

async function command(to: To, body: Document): Promise<Document> {
  await using client = await connect(to)
  return await client.db('admin').command(body)
}

async function untilPrimary(wanted: To): Promise<void> {
  const roles = async (): Promise<unknown[]> =>
    (await Promise.all([a, b, c, low].map((one) => askMember(driver, one)))).map(
      ({ problems, details }) => problems[0] ?? details?.primary,
    )
  const name = `${wanted.host}:${wanted.port}`
  const patient = { timeout: 120_000, interval: 500 }
  await vi.waitFor(async () => expect(await roles()).toEqual([name, name, name, name]), patient)
}

beforeAll(async () => {
  image = await LabImage.unpack('mongodb')
  ;[a, b, c, low] = await Promise.all([start(), start(), start(), start()])
  const members = [a, b, c, low].map((one, _id) => ({
    _id,
    host: `${one.host}:${one.port}`,
    priority: one === low ? 1 : 2,
  }))
  await command(a, { replSetInitiate: { _id: 's', members } })
  await command(a, { replSetStepUp: 1 }).catch((error: unknown) => {
    if (!(error instanceof MongoServerError)) throw error
  })
  await untilPrimary(a)
})
afterAll(() => image.remove())

test('a member with a lower priority is never the primary', async () => {
  const members = await Promise.all([a, b, c, low].map((one) => askMember(driver, one)))
  expect(members.map(({ isNeverPrimary }) => isNeverPrimary)).toEqual([false, false, false, true])
})

test('promotes each candidate, and loses no write with w: 1', async () => {
  const acknowledged = await writeThrough(driver, [{ ...a, role: 'write' }], async () => {
    // The last step needs a member that the others have frozen.
    for (const [primary, candidate, other] of [
      [a, c, b],
      [c, b, a],
      [b, a, c],
    ] as const) {
      await promote({ primary, candidate, others: [other, low], helpers: [] })
      await untilPrimary(candidate)
    }
  })
  const reader = await driver.open({ ...a, role: 'write' })
  const kept = new Set(await reader.list('s'))
  await reader.close()
  expect(acknowledged.length).toBeGreaterThan(10)
  expect(acknowledged.filter((id) => !kept.has(id))).toEqual([])
})
