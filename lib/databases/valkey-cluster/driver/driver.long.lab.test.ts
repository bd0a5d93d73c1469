import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { checkDriver } from '../../../traffic/driver-test/index.ts'
import type { Connection, ConnectOptions, DatabaseLogin } from '../../../traffic/driver/index.ts'
import { askMember, connectOptions } from '../../../traffic/driver/testing/connect-options.ts'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import { valkeyClusterFacts } from '../facts.ts'
import { problems } from '../problems.ts'
import { review } from '../review.ts'
import { type Options, selfOf, shardsOf, type View } from '../shards.ts'
import { keyInSlot, slotOfSet, TEST_SLOTS } from '../slots.ts'
import { connect } from './connect.ts'
import driver from './index.ts'

type To = ConnectOptions<Options>

const PATIENT = { timeout: 60_000, interval: 250 }
const APP_RIGHTS =
  '~zonefall_* +zadd +zrangebylex +del +wait +info +asking +cluster|slots +cluster|nodes +cluster|info'
const SLOTS = ['0 5460', '5461 10922', '10923 16383']
/** The servers 0 to 2 are the primaries of 3 to 5. */
const ZONES = ['a', 'b', 'c', 'b', 'c', 'a']
const SETS = TEST_SLOTS.map((_, at) => `set-${at}`)

async function send<Reply>(to: To, command: string): Promise<Reply> {
  const session = await connect(to)
  return session.send<Reply>(...command.split(' ')).finally(session.close)
}

describe.for([
  { product: 'valkey', hasTls: true },
  { product: 'redis', hasTls: false },
])('$product, TLS $hasTls', ({ product, hasTls }) => {
  let image: LabImage
  let login: DatabaseLogin
  const servers: To[] = []
  const at = (index: number): To => servers[index] ?? expect.unreachable()

  async function start(...lines: string[]): Promise<To> {
    const address = await freeAddress()
    const tls = ['port 0', 'tls-port PORT', 'tls-cluster yes', 'tls-replication yes']
    const files = ['tls-cert-file /tls.pem', 'tls-key-file /tls.pem', 'tls-ca-cert-file /ca.pem']
    const all = [
      'bind 127.0.0.1',
      'port PORT',
      'dir /tmp',
      'dbfilename PORT.rdb',
      'requirepass secret',
      'masterauth secret',
      'repl-diskless-sync-delay 0',
      ...(hasTls ? [...tls, ...files] : []),
      ...lines,
    ]
    await image.write(`${address.port}.conf`, all.join('\n').replaceAll('PORT', `${address.port}`))
    await image.serve(address, `${product}-server`, `/${address.port}.conf`)
    return connectOptions({ ...address, login, options: { wait: 0 } })
  }

  async function look(indexes: readonly number[] = [0, 1, 2, 3, 4, 5]): Promise<View> {
    const members = indexes.map(async (index) => ({
      ...(await askMember(driver, at(index), `db-${index}`)),
      zone: ZONES[index] ?? '',
    }))
    return { setup: 'x', options: { wait: 0 }, servers: await Promise.all(members), helpers: {} }
  }

  /** The primaries if the cluster is whole, or else its problems. */
  async function state(): Promise<string[]> {
    const view = await look()
    const found = [...view.servers.flatMap((one) => one.problems), ...problems(view)]
    return found.length > 0 ? found : shardsOf(view).map(({ primary }) => primary.pod)
  }

  async function open(changes: Partial<To> = {}): Promise<Connection> {
    const connection = await driver.open({ ...at(0), servers, ...changes })
    onTestFinished(() => connection.close())
    return connection
  }

  beforeAll(async () => {
    image = await LabImage.unpack(product)
    const credentials = { username: 'default', password: 'secret' }
    login = { credentials, ...(hasTls && { tls: await image.addCertificate() }) }
    for (const _ of ZONES) {
      const bus = (await freeAddress()).port
      const server = await start(
        'cluster-enabled yes',
        `cluster-port ${bus}`,
        'cluster-node-timeout 3000',
        'cluster-config-file /var/PORT.nodes',
        `user app on >other ${APP_RIGHTS}`,
      )
      if (servers[0]) await send(servers[0], `CLUSTER MEET 127.0.0.1 ${server.port} ${bus}`)
      servers.push(server)
    }
    for (const [index, slots] of SLOTS.entries()) {
      await send(at(index), `CLUSTER ADDSLOTSRANGE ${slots}`)
    }
  })
  afterAll(() => image.remove())

  test('is whole only when each server has its role', async () => {
    await expect.poll(state, PATIENT).toContain('db-3 has no slots, and is no replica.')
    for (const index of [0, 1, 2]) {
      const id = await send<string>(at(index), 'CLUSTER MYID')
      await expect.poll(() => send(at(index + 3), `CLUSTER REPLICATE ${id}`), PATIENT).toBe('OK')
    }
    await expect.poll(state, PATIENT).toEqual(['db-0', 'db-1', 'db-2'])
    expect(problems(await look([0, 1, 2, 3, 4]))[0]).toContain('none of the tested pods')
  })

  test('keeps the contract with WAIT and the fewest rights', async () => {
    const app = { ...login, credentials: { username: 'app', password: 'other' } }
    const to = { ...at(0), login: app, options: { wait: 1 } }
    // The driver connects past the relay. The test of a lost reply makes up for that.
    expect((await checkDriver(valkeyClusterFacts, to)).skipped).toHaveLength(2)
  })

  test('spreads the sets evenly over the shards, and removes them', async () => {
    const connection = await open()
    const sizes = (): Promise<unknown[]> =>
      Promise.all([0, 1, 2].map((index) => send(at(index), 'DBSIZE')))
    for (const set of SETS) await connection.add(set, 'a')
    expect(await sizes()).toEqual([32, 32, 32])
    const slots = TEST_SLOTS.map((slot) => send(at(0), `CLUSTER KEYSLOT ${keyInSlot('x', slot)}`))
    expect(await Promise.all(slots)).toEqual(TEST_SLOTS)
    await connection.tearDown()
    expect(await sizes()).toEqual([0, 0, 0])
  })

  test('a lost reply and too few replicas are no refusals, and nothing is sent again', async () => {
    const connection = await open({ options: { wait: 2 }, timeoutMs: 3000 })
    const outcome = (id: string): Promise<unknown> =>
      connection.add('set-0', id).then(
        () => 'acknowledged',
        (error: unknown) => driver.isRefusal?.(error, { wait: 2 }),
      )
    expect(await outcome('few')).toBe(false)
    await send(at(0), 'CLIENT PAUSE 20000 WRITE')
    const lost = outcome('lost')
    await expect.poll(() => send(at(0), 'CLIENT LIST'), PATIENT).toMatch(/flags=b .*cmd=zadd/)
    await send(at(0), 'CLIENT KILL TYPE normal')
    await send(at(0), 'CLIENT UNPAUSE')
    expect(await lost).toBe(false)
    expect(await connection.list('set-0')).toEqual(['few'])
  })

  test('follows ASK while a slot moves, and no trial begins then', async () => {
    const slot = slotOfSet('set-1')
    const [from, to] = await Promise.all([0, 1].map((i) => send<string>(at(i), 'CLUSTER MYID')))
    await send(at(1), `CLUSTER SETSLOT ${slot} IMPORTING ${from}`)
    await send(at(0), `CLUSTER SETSLOT ${slot} MIGRATING ${to}`)
    const connection = await open({ dataName: 'zonefall_moving' })
    expect(await connection.add('set-1', 'a')).toEqual({ server: `127.0.0.1:${at(1).port}` })
    expect(await connection.list('set-1')).toEqual(['a'])
    expect(await state()).toContain('db-0 is moving slots.')
    await connection.tearDown()
    for (const index of [0, 1]) await send(at(index), `CLUSTER SETSLOT ${slot} STABLE`)
  })

  test('knows a refused login, a server without a cluster, and where the data is', async () => {
    const wrong = { ...login, credentials: { username: 'default', password: 'wrong' } }
    expect(driver.isLoginError?.(await open({ login: wrong }).catch((e: unknown) => e))).toBe(true)
    await expect(askMember(driver, await start())).rejects.toThrow("doesn't run in cluster mode")
    expect(await driver.inspect?.(at(0))).toMatchObject({
      directories: ['/tmp', '/var'],
      losses: [{ id: 'old-snapshot' }],
    })
  })

  test('follows a switchover, which gathers the primaries in one zone', async () => {
    const connection = await open()
    await connection.add('set-2', 'before')
    await send(at(3), 'CLUSTER FAILOVER')
    await expect.poll(state, PATIENT).toEqual(['db-3', 'db-1', 'db-2'])
    await connection.add('set-2', 'after')
    expect(await connection.list('set-2')).toEqual(['after', 'before'])
    expect(review(await look()).risks?.[0]).toMatchObject({
      id: 'primaries-in-one-zone',
      zones: ['b'],
      fix: expect.stringContaining('CLUSTER FAILOVER to db-0 in a.'),
    })
  })

  test('finds the successor of a lost primary, which the others remember as a primary', async () => {
    const connection = await open({ timeoutMs: 3000 })
    const id = selfOf(await askMember(driver, at(2)))?.id
    await send(at(2), 'SHUTDOWN NOSAVE').catch(() => undefined)
    await expect
      .poll(() => connection.add('set-95', 'a'), PATIENT)
      .toEqual({ server: `127.0.0.1:${at(5).port}` })
    const seen = (await look([0, 1, 3, 4, 5])).servers.map(({ details }) =>
      details?.nodes.find((node) => node.id === id)?.flags.at(0),
    )
    expect(seen).toEqual(Array.from({ length: 5 }, () => 'master'))
  })
})
