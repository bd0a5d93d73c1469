import { expect, test } from 'vitest'
import { judgeSwitchover } from './switchover.ts'

test.for([
  [{ databases: 'shop/orders', faults: '*' }, false],
  [{ switchover: 'shop/cache' }, false],
  [{ switchover: '*' }, false],
  [{ switchover: 'shop/cache, shop/orders' }, true],
] as const)('the consent %j allows a switchover: %s', ([consent, isAllowed]) => {
  expect(judgeSwitchover(consent, 'shop/orders') === undefined).toBe(isAllowed)
})
