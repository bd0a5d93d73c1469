import { expect, test } from 'vitest'
import { mysql } from '../../../databases/mysql/database.ts'
import { claimsOf } from './clients-limits.ts'

test('an expected outage of one group asks for no more reads than a claim about both', () => {
  expect(claimsOf(mysql, {}, 'reads')).toMatchObject([
    { of: 'writes', minAcknowledged: 20 },
    { of: 'reads', minAcknowledged: 1, fromHeal: true },
  ])
  expect(claimsOf(mysql, { of: 'reads' }, 'writes')).toMatchObject([
    { of: 'reads', minAcknowledged: 20 },
  ])
})
