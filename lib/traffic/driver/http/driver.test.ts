import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { createServer, type RequestListener, type Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { ApplicationRequests } from '../../../base/model/application.ts'
import type { DatabaseLogin } from '../../../base/model/driver.ts'
import { closeServer, listenOnLoopback } from '../../../base/std/testing/listen.ts'
import { OperationClient } from '../client/operation-client.ts'
import { loginMount, readLoginFiles } from '../login/login-files.ts'
import { testCertificates } from '../login/testing/test-certificates.ts'
import driver from './driver.ts'

const ONLY_READS = { url: 'http://shop:8080', read: 'GET /items?first=1' }
const WITH_WRITES = {
  url: 'http://shop:8080',
  write: 'PUT /probe/{run}/{set}/{id}',
  read: 'GET /probe/{run}/{set}',
  remove: 'DELETE /probe/{run}',
}
const INSERT = { index: 0, kind: 'insert', key: 's', value: 'a/b', dueNs: 0 } as const
const READ = { index: 0, kind: 'read-set', key: 's', dueNs: 0 } as const

interface Setting {
  readonly login?: DatabaseLogin
  readonly server?: Server
  readonly deadlineMs?: number
}

/** A client as an agent has it, and a server on the loopback that notes what it gets. */
async function call(options: ApplicationRequests, answer: RequestListener, setting: Setting = {}) {
  const { login = {}, server = createServer(), deadlineMs = 30_000 } = setting
  const seen = { requests: [] as string[], connections: 0 }
  server.on('connection', () => (seen.connections += 1))
  server.on('request', ({ method, url }) => seen.requests.push(`${method} ${url}`))
  const port = Number(new URL(await listenOnLoopback(server.on('request', answer))).port)
  const client = new OperationClient(
    driver,
    { system: 'x', dataName: 'zonefall_r', writesTo: '127.0.0.1', port, deadlineMs, options },
    login,
  )
  onTestFinished(async () => {
    await client.close()
    await closeServer(server)
  })
  return { client, seen }
}

test('it writes, reads and removes with the names of the run, the set and the id', async () => {
  const { client, seen } = await call(WITH_WRITES, (_, response) => response.end('["a/b"]'))

  expect(await client.run(INSERT)).toEqual({ outcome: 'ok' })
  expect(await client.run(READ)).toEqual({ outcome: 'ok', found: [{ value: 'a/b' }] })
  await client.change('tearDown')
  expect(seen.requests).toEqual([
    'PUT /probe/zonefall_r/s/a%2Fb',
    'GET /probe/zonefall_r/s',
    'DELETE /probe/zonefall_r',
  ])
})

test('without write, any body will do, none is kept, and nothing is changed', async () => {
  const { client, seen } = await call(ONLY_READS, (_, response) => response.end('["private"]'))

  expect(await client.run(READ)).toEqual({ outcome: 'ok', found: [] })
  await client.change('setUp')
  await client.change('tearDown')
  expect(new Set(seen.requests)).toEqual(new Set(['GET /items?first=1']))
})

test.for([301, 302, 307, 401, 404, 500, 503])(
  'status %i is an error that may have written, and nothing is followed or repeated',
  async (status) => {
    const { client, seen } = await call(WITH_WRITES, (_, response) =>
      response.writeHead(status, { location: '/elsewhere' }).end('a secret'),
    )

    expect(await client.run(INSERT)).toEqual({ outcome: 'info', error: `HTTP ${status}` })
    expect(seen.requests).toHaveLength(1)
  },
)

test.for([
  ['<html>', 'not a JSON array of strings'],
  ['{"items":[]}', 'not a JSON array of strings'],
  ['[1]', 'not a JSON array of strings'],
  ['', 'not a JSON array of strings'],
  [' '.repeat(2 ** 20 + 1), 'over 1 MiB'],
] as const)('a wrong list is no answer (%#)', async ([body, error]) => {
  const { client } = await call(WITH_WRITES, (_, response) => response.end(body))

  expect(await client.run(READ)).toEqual({ outcome: 'info', error: expect.stringContaining(error) })
  await expect(client.change('setUp')).rejects.toThrow(error)
})

test.for([ONLY_READS, WITH_WRITES])('an answer that breaks off is none (%#)', async (options) => {
  const { client } = await call(options, ({ socket }, response) => {
    response.writeHead(200, { 'content-length': 9 }).write('[]', () => socket.destroy())
  })

  expect(await client.run(READ)).toEqual({ outcome: 'info', error: 'ECONNRESET' })
})

test('an answer that never ends is none', async () => {
  const { client } = await call(ONLY_READS, (_, response) => response.write('.'), {
    deadlineMs: 300,
  })

  expect(await client.run(READ)).toMatchObject({ error: 'no answer in time' })
})

test.for([
  ['keep-alive', 4],
  ['close', 12],
] as const)('with "Connection: %s", 12 reads use %i connections', async ([connection, count]) => {
  const { client, seen } = await call(ONLY_READS, (_, response) =>
    response.writeHead(200, { connection }).end(),
  )

  for (let sent = 0; sent < 12; sent += 1) expect((await client.run(READ)).outcome).toBe('ok')
  expect(seen.connections).toBe(count)
})

test('headers come from the files of Secrets, and Host from the URL', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-headers-'))
  const { sources, files } = loginMount({ headers: { 'X-Token': { secret: 'shop', key: 'a' } } })
  const { key, path } = sources[0]?.secret.items[0] ?? { key: '', path: '' }
  await writeFile(join(folder.path, path), 'Bearer 123\n')
  const login = readLoginFiles({ ...files, folder: folder.path })
  const { client } = await call(
    WITH_WRITES,
    ({ headers }, response) => response.end(JSON.stringify([headers['x-token'], headers.host])),
    { login },
  )

  expect([sources[0]?.secret.name, key]).toEqual(['shop', 'a'])
  expect((await client.run(READ)).found).toEqual([{ value: 'Bearer 123' }, { value: 'shop:8080' }])
})

test.for([
  ['its own', 'ok', 1],
  ['another', 'fail', 0],
] as const)('https with %s CA: %s', async ([whose, outcome, requests]) => {
  const { shop } = await testCertificates(['shop'])
  const trusted = whose === 'another' ? (await testCertificates(['shop'])).shop : shop
  const server = createSecureServer({ cert: shop['tls.crt'], key: shop['tls.key'] })
  const { client, seen } = await call(
    { ...ONLY_READS, url: 'https://shop' },
    (_, response) => response.end(),
    { server, login: { tls: { ca: trusted['ca.crt'] } } },
  )

  expect([(await client.run(READ)).outcome, seen.requests.length]).toEqual([outcome, requests])
})

test.for([
  ['https://shop.web:8443', 'shop.web'],
  ['https://127.0.0.1', false],
] as const)('for %s, the handshake names the server %s', async ([url, name]) => {
  const { shop } = await testCertificates(['shop'])
  const server = createSecureServer({ cert: shop['tls.crt'], key: shop['tls.key'] })
  const names: unknown[] = []
  server.on('secureConnection', ({ servername }) => names.push(servername))
  const login = { tls: { ca: shop['ca.crt'] } }
  const { client } = await call({ ...ONLY_READS, url }, (_, response) => response.end(), {
    server,
    login,
  })

  await client.run(READ)
  expect(new Set(names)).toEqual(new Set([name]))
})
