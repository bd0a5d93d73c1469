import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { checkDriver } from '../../../traffic/driver-test/index.ts'
import type { Address, ConnectOptions, DatabaseLogin } from '../../../traffic/driver/index.ts'
import { askMember, connectOptions } from '../../../traffic/driver/testing/connect-options.ts'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import { valkeyFacts } from '../facts.ts'
import { type Options, problems } from '../review.ts'
import driver from './index.ts'

type To = ConnectOptions<Options>

const credentials = { username: 'default', password: 'secret' }
const PATIENT = { timeout: 120_000, interval: 500 }

const to = (address: Address, changes: Partial<To> = {}): To =>
  connectOptions({ ...address, login: { credentials }, options: { wait: 0 }, ...changes })

async function errorOfAdd(target: To): Promise<unknown> {
  const connection = await driver.open(target)
  onTestFinished(() => connection.close())
  return connection.add('s', 'a').catch((error: unknown) => error)
}

describe.for(['valkey', 'redis'])('%s', (product) => {
  let image: LabImage
  let primary: Address
  let replica: Address

  async function start(program: string, ...lines: string[]): Promise<Address> {
    const address = await freeAddress()
    const all = ['bind 127.0.0.1', 'port PORT', 'dir /tmp', 'dbfilename PORT.rdb', ...lines]
    await image.write(`${address.port}.conf`, all.join('\n').replaceAll('PORT', `${address.port}`))
    await image.serve(address, `${product}-${program}`, `/${address.port}.conf`)
    return address
  }
  const monitor = (name: string, { host, port }: Address): string =>
    `sentinel monitor ${name} ${host} ${port} 1\nsentinel auth-pass ${name} secret`
  const locate = async (sentinel: Address[], changes: Partial<To> = {}): Promise<unknown> =>
    driver.locate?.(to(replica, { helpers: { sentinel }, ...changes }))

  beforeAll(async () => {
    image = await LabImage.unpack(product)
    const common = ['requirepass secret', 'masterauth secret', 'repl-diskless-sync-delay 0']
    primary = await start('server', ...common, 'user app on >other ~zonefall_* +@all -@admin')
    replica = await start('server', ...common, `replicaof 127.0.0.1 ${primary.port}`)
    await vi.waitUntil(async () => !(await askMember(driver, to(replica))).problems[0], PATIENT)
  })
  afterAll(() => image.remove())

  test('keeps the contract with WAIT, as a user who may touch only our keys', async () => {
    const login = { credentials: { username: 'app', password: 'other', database: '3' } }
    const result = await checkDriver(valkeyFacts, to(primary, { login, options: { wait: 1 } }))
    expect(result.skipped).toEqual([])
  })

  test('keeps the contract with mutual TLS, and refuses the certificate of another CA', async () => {
    const stranger = await image.addCertificate()
    const tls = await image.addCertificate()
    const files = ['tls-cert-file /tls.pem', 'tls-key-file /tls.pem', 'tls-ca-cert-file /ca.pem']
    const server = await start('server', 'port 0', 'tls-port PORT', ...files)
    expect(await checkDriver(valkeyFacts, to(server, { login: { tls } }))).toEqual({ skipped: [] })
    await expect(driver.open(to(server, { login: { tls: stranger } }))).rejects.toThrow(/certif/)
  })

  test('too few replicas: a refusal from the server, an unknown outcome from WAIT', async () => {
    const refused = await errorOfAdd(to(await start('server', 'min-replicas-to-write 1')))
    const unknown = await errorOfAdd(to(primary, { options: { wait: 2 }, timeoutMs: 3000 }))
    expect(String(unknown)).toContain('WAIT 2 answered')
    expect([refused, unknown].map((one) => driver.isRefusal?.(one, { wait: 0 }))).toEqual([
      true,
      false,
    ])
  })

  test('says whether min-replicas-to-write is in force', async () => {
    const limited = await start('server', 'min-replicas-to-write 1')
    const answers = [await askMember(driver, to(limited)), await askMember(driver, to(primary))]
    expect(answers.map(({ details }) => details?.limitsLoss)).toEqual([true, false])
  })

  test.for<DatabaseLogin>([{}, { credentials: { ...credentials, password: 'wrong' } }])(
    'knows that the login %j is refused',
    async (login) => {
      const error = await driver.open(to(primary, { login })).catch((thrown: unknown) => thrown)
      expect(driver.isLoginError?.(error)).toBe(true)
    },
  )

  test('writes to no replica and to no cluster', async () => {
    const bus = `cluster-port ${(await freeAddress()).port}`
    const sharded = await start('server', 'cluster-enabled yes', bus)
    await expect(driver.open(to(replica))).rejects.toThrow('not the primary')
    await expect(askMember(driver, to(sharded))).rejects.toThrow('Redis Cluster')
  })

  test('finds the primary under any name, with any password of Sentinel', async () => {
    const open = await start('sentinel', monitor('one', primary))
    const same = await start('sentinel', monitor('two', primary), 'requirepass secret')
    const own = await start('sentinel', monitor('three', primary), 'requirepass own')
    const login = { credentials: { ...credentials, helperPassword: 'own' } }
    expect(await locate([])).toBeUndefined()
    expect(await locate([own, open])).toEqual(primary)
    expect(await locate([same])).toEqual(primary)
    expect(await locate([own], { login })).toEqual(primary)
    await expect(locate([own])).rejects.toThrow('helperPasswordKey')
  })

  test("doesn't take the primary of another database that Sentinel monitors", async () => {
    const other = await start('server', 'requirepass secret')
    const sentinel = await start('sentinel', monitor('ours', primary), monitor('theirs', other))
    const problemsWith = async (masterName: string): Promise<string[]> => {
      const options = { wait: 0, masterName }
      const servers = [
        await askMember(driver, to(primary)),
        await askMember(driver, to(replica), 'b'),
      ]
      const helper = await askMember(driver, to(sentinel, { helper: 'sentinel', options }), 's')
      return problems({ setup: 'x', options, servers, helpers: { sentinel: [helper] } })
    }
    await expect(locate([sentinel])).rejects.toThrow('monitors ours, theirs')
    await expect.poll(() => problemsWith('ours'), PATIENT).toEqual([])
    expect(await problemsWith('theirs')).toEqual([expect.stringContaining("theirs isn't a.")])
  })
})
