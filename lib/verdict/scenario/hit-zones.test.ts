import { expect, test } from 'vitest'
import { splitsZone } from './hit-zones.ts'

test.for([
  [['node/one'], true],
  [['node/one', 'node/two'], false],
  [['node/other'], false],
] as const)('a fault of %j splits a zone with clients on two nodes: %s', ([touches, splits]) => {
  const place = { zone: 'a', node: 'one', laterNodes: ['two'] }
  expect(splitsZone({ name: 'stop-instance', touches }, place)).toBe(splits)
})
