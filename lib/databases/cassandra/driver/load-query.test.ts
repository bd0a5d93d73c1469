import { expect, test } from 'vitest'
import { refuseWeakerLevel } from './load-query.ts'

test('a statement may ask for more replicas than the clients, but not for fewer', () => {
  expect(() => refuseWeakerLevel('LOCAL_ONE', 'QUORUM')).toThrow("consistency: 'LOCAL_ONE'")
  expect(() => refuseWeakerLevel('ALL', 'QUORUM')).not.toThrow()
  expect(() => refuseWeakerLevel('QUORUM', 'ONE')).not.toThrow()
})
