import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { DatabaseDefinition, Member } from '../../../base/model/database-definition.ts'
import type { Address, DatabaseLogin } from '../../../base/model/driver.ts'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'
import { checkDriver } from '../../../traffic/driver-test/index.ts'
import { askMember, connectOptions } from '../../../traffic/driver/testing/connect-options.ts'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import { etcdFacts } from '../facts.ts'
import { type Details, problems } from '../problems.ts'
import driver from './index.ts'

const { etcd } = await vi.importActual<{ etcd: DatabaseDefinition }>(
  join(INSTALL_ROOT, 'examples/etcd/definition.ts'),
)

let image: LabImage
let ca: string
beforeAll(async () => {
  image = await LabImage.unpack('etcd')
  ca = (await image.addCertificate()).ca
})
afterAll(() => image.remove())

const timeoutMs = 30_000

/** A cluster of one member, with a plain port and one for TLS. */
async function start(): Promise<Record<'plain' | 'secure', Address> & { url: string }> {
  const [plain, secure, peer] = await Promise.all([freeAddress(), freeAddress(), freeAddress()])
  const url = `http://127.0.0.1:${plain.port}`
  await image.serve(
    plain,
    'etcd',
    `--data-dir=/${plain.port}`,
    `--initial-cluster-token=${plain.port}`,
    `--listen-client-urls=${url},https://127.0.0.1:${secure.port}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=http://127.0.0.1:${peer.port}`,
    '--cert-file=/tls.pem',
    '--key-file=/tls.pem',
    '--bcrypt-cost=4',
  )
  return { plain, secure, url }
}

test("the example's driver keeps the contract", async () => {
  expect(await checkDriver(etcd, { ...(await start()).plain, timeoutMs })).toEqual({ skipped: [] })
})

test('the built-in driver keeps it with TLS and the fewest rights, and knows a refused login', async () => {
  const { plain, secure, url } = await start()
  const isRefused = async (login: DatabaseLogin): Promise<unknown> =>
    driver.isLoginError?.(
      await driver.open(connectOptions({ ...plain, login, options: {} })).catch((e: unknown) => e),
    )
  const credentials = { username: 'app', password: 'other' }
  expect(await isRefused({ credentials })).toBe(true)
  for (const command of [
    'user add root:secret',
    'user add app:other',
    'role add app',
    'role grant-permission app --prefix readwrite zonefall_',
    'user grant-role app app',
    'auth enable',
  ]) {
    await image.run('etcdctl', `--endpoints=${url}`, ...command.split(' '))
  }
  const login = { credentials, tls: { ca } }
  expect(await checkDriver(etcdFacts, { ...secure, login, timeoutMs })).toEqual({ skipped: [] })
  expect(await isRefused({})).toBe(true)
  expect(await isRefused({ credentials: { ...credentials, password: 'wrong' } })).toBe(true)
})

test('members that run alone are not one cluster', async () => {
  const ask = async (pod: string): Promise<Member<Details>> =>
    askMember(driver, connectOptions({ ...(await start()).plain, options: {} }), pod)
  const [a, b] = [await ask('a'), await ask('b')]
  const problemsOf = (...servers: Member<Details>[]): string[] =>
    problems({ setup: 'etcd', options: {}, servers, helpers: {} })
  expect(problemsOf(a)).toEqual([])
  expect(problemsOf(a, b)).toEqual(['a and b are each a leader.'])
  expect(problemsOf(a, { ...b, isPrimary: false })).toEqual(['b is in another cluster than a.'])
})
