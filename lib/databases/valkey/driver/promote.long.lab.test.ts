import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  type Address,
  type ConnectOptions,
  UnsupportedError,
} from '../../../traffic/driver/index.ts'
import { askMember, connectOptions } from '../../../traffic/driver/testing/connect-options.ts'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import { writeThrough } from '../../../traffic/driver/testing/write-through.ts'
import { type Options, problems } from '../review.ts'
import driver from './index.ts'
import { promote } from './promote.ts'
import { startSession } from './session.ts'

type To = ConnectOptions<Options>

const options = { wait: 0 }
const to = (address: Address): To => connectOptions({ ...address, options })
const send = (server: To, ...words: string[]): Promise<unknown> =>
  startSession(server, (session) => session.send(...words).finally(session.close))

/** A way to a server that hangs up the first two times that it gets each of these commands. */
async function hangingUp(server: To, commands: readonly string[]) {
  const left = [...commands, ...commands]
  const proxy = createServer((client) => {
    const upstream = connect(server.port, server.host)
    for (const one of [client, upstream]) one.on('error', () => undefined)
    upstream.pipe(client).on('close', () => upstream.destroy())
    client.on('data', (data) => {
      const at = left.findIndex((command) => data.includes(command))
      if (at === -1) upstream.write(data)
      else {
        left.splice(at, 1)
        client.destroy()
      }
    })
  })
  const address = await freeAddress()
  await once(proxy.listen(address.port, address.host), 'listening')
  return { to: to(address), left, [Symbol.dispose]: () => proxy.close() }
}

describe.for(['valkey', 'redis'])('%s', (product) => {
  let image: LabImage
  let a: To, b: To, c: To, sentinel: To

  async function start(program: string, ...lines: string[]): Promise<To> {
    const address = await freeAddress()
    const { port } = address
    const all = ['bind 127.0.0.1', `port ${port}`, 'dir /tmp', `dbfilename ${port}.rdb`, ...lines]
    await image.write(`${port}.conf`, all.join('\n'))
    await image.serve(address, `${product}-${program}`, `/${port}.conf`)
    return to(address)
  }

  /** The ports of the primaries if the database is whole, or else its problems. */
  async function state(): Promise<unknown[]> {
    const servers = await Promise.all([a, b, c].map((one) => askMember(driver, one, `${one.port}`)))
    const helper = await askMember(driver, sentinel)
    return [
      ...servers.flatMap(({ isPrimary, pod }) => (isPrimary ? [Number(pod)] : [])),
      ...[...servers, helper].flatMap((member) => member.problems),
      ...problems({ setup: 'x', options, servers, helpers: { sentinel: [helper] } }),
    ]
  }
  async function untilPrimary({ port }: To): Promise<void> {
    await expect.poll(state, { timeout: 60_000, interval: 250 }).toEqual([port])
  }
  const move = (primary: To, candidate: To, other: To): Promise<void> =>
    promote({ primary, candidate, others: [other], helpers: [sentinel] })

  beforeAll(async () => {
    image = await LabImage.unpack(product)
    a = await start('server', 'repl-diskless-sync-delay 0')
    b = await start('server', `replicaof 127.0.0.1 ${a.port}`)
    c = await start('server', `replicaof 127.0.0.1 ${a.port}`)
    const lines = [`monitor m 127.0.0.1 ${a.port} 1`, 'down-after-milliseconds m 5000']
    const started = await start('sentinel', ...lines.map((line) => `sentinel ${line}`))
    sentinel = { ...started, helper: 'sentinel' }
  })
  afterAll(() => image.remove())

  test('promotes each replica, and loses none of the writes meanwhile', async () => {
    await untilPrimary(a)
    const acknowledged = await writeThrough(driver, [a, b, c], async () => {
      for (const [primary, candidate, other] of [
        [a, b, c],
        [b, c, a],
        [c, b, a],
      ] as const) {
        await move(primary, candidate, other)
        await untilPrimary(candidate)
      }
    })
    const reader = await driver.open(b)
    const kept = new Set(await reader.list('s'))
    await reader.close()
    expect(acknowledged.length).toBeGreaterThan(100)
    expect(acknowledged.filter((id) => !kept.has(id))).toEqual([])
  })

  test('goes on if a server hangs up several times, as it does while Sentinel reconfigures it', async () => {
    await untilPrimary(b)
    using other = await hangingUp(a, ['REPLICAOF', 'UNPAUSE'])
    await move(b, c, other.to)
    await untilPrimary(c)
    expect(other.left).toEqual([])
    await move(c, b, a)
    await untilPrimary(b)
  })

  test("doesn't work against the priorities", async () => {
    await send(a, 'CONFIG', 'SET', 'replica-priority', '10')
    await expect(move(b, c, a)).rejects.toThrow(UnsupportedError)
    await send(a, 'CONFIG', 'SET', 'replica-priority', '0')
    const members = [await askMember(driver, a), await askMember(driver, c)]
    expect(members.map(({ isNeverPrimary }) => isNeverPrimary)).toEqual([true, false])
  })
})
