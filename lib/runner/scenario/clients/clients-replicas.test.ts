import { expect, test } from 'vitest'
import { describeMissing } from './clients-replicas.ts'

const lacks = (pod: string, ...ids: string[]) => ids.map((id) => ({ pod, id }))

test('every replica that lacks ids is named, and an id counts once', () => {
  const missing = [...lacks('db-0', 'a', 'b', 'c', 'd', 'e', 'f'), ...lacks('db-2', 'g', 'a')]
  expect(describeMissing(missing)).toBe(
    '7 acknowledged ids are missing: 6 on db-0 (a, b, c, …); 2 on db-2 (g, a).',
  )
})

test('one missing id is told in the singular', () => {
  expect(describeMissing(lacks('db-1', 'a'))).toBe('1 acknowledged id is missing: 1 on db-1 (a).')
})
