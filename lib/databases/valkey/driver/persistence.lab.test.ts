import { afterAll, beforeAll, expect, test } from 'vitest'
import { inspectStorage } from '../../../traffic/driver/client/inspect-storage.ts'
import { loadDriver } from '../../../traffic/driver/load-driver.ts'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import { valkeyFacts } from '../facts.ts'

const NO_CONFIG = 'user default on nopass ~zonefall_* +zadd +zrangebylex +del +wait +info'
const RENAMED = 'rename-command CONFIG ""'

let image: LabImage
beforeAll(async () => {
  image = await LabImage.unpack('valkey')
})
afterAll(() => image.remove())

test.for<[string[], string[], { hasOnlySnapshots?: true; isHidden?: true }]>([
  [['save ""'], ['no-persistence'], {}],
  [['save ""', 'appendonly yes'], [], {}],
  [[], [], { hasOnlySnapshots: true }],
  [[RENAMED], ['unknown-persistence'], { isHidden: true }],
  [[NO_CONFIG], ['unknown-persistence'], { isHidden: true }],
  [[NO_CONFIG, 'appendonly yes'], [], { isHidden: true }],
])('a server with %j would lose %j', async ([lines, ids, { hasOnlySnapshots, isHidden }]) => {
  const address = await freeAddress()
  const directory = `/${address.port}`
  await image.run('mkdir', directory)
  const all = ['bind 127.0.0.1', `port ${address.port}`, `dir ${directory}`, ...lines]
  await image.write(`${directory}.conf`, all.join('\n'))
  await image.serve(address, 'valkey-server', `${directory}.conf`)
  const to = { ...address, login: {}, options: {}, timeoutMs: 30_000 }
  const { losses, directories, details } = await inspectStorage(await loadDriver(valkeyFacts), to)
  expect(losses.map(({ id }) => id)).toEqual(ids)
  expect(directories).toEqual(isHidden ? undefined : [directory])
  expect(details).toEqual({ hasOnlySnapshots: hasOnlySnapshots ?? false })
})
