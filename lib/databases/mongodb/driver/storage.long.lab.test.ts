import { afterAll, beforeAll, expect, test } from 'vitest'
import { connectOptions } from '../../../traffic/driver/testing/connect-options.ts'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import type { Address } from '../../../base/model/driver.ts'
import { logIn } from './connect.ts'
import driver from './index.ts'

let image: LabImage
let address: Address

const to = (username?: string) =>
  connectOptions({
    ...address,
    role: 'member',
    options: { w: 'default' },
    login: username === undefined ? {} : { credentials: { username, password: 'secret' } },
  })

beforeAll(async () => {
  image = await LabImage.unpack('mongodb')
  address = await freeAddress()
  await image.run('mkdir', '/kept')
  const line = `mongod --auth --port ${address.port} --dbpath /kept --wiredTigerCacheSizeGB 0.25`
  await image.serve(address, ...line.split(' '))
  await using local = await logIn(to())
  await local.db('admin').command({ createUser: 'root', pwd: 'secret', roles: ['root'] })
  await using root = await logIn(to('root'))
  await root.db('admin').command({ createUser: 'app', pwd: 'secret', roles: ['readWrite'] })
})
afterAll(() => image.remove())

test('WiredTiger loses nothing, also for a login that may not ask for the engine', async () => {
  expect(await driver.inspect?.(to('root'))).toEqual({ directories: ['/kept'], losses: [] })
  expect(await driver.inspect?.(to('app'))).toEqual({ losses: [] })
})
