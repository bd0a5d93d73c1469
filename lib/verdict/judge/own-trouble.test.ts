import { expect, test } from 'vitest'
import { loadOf } from '../checkers/testing/records.ts'
import { seconds, UNRECORDED, writeAt } from '../testing/small-load.ts'
import { troubleText } from './own-trouble.ts'

test('a doubt names only the clients that were lost in the time that is judged', () => {
  const load = loadOf([writeAt(5, 0, UNRECORDED), writeAt(15, 0, { ...UNRECORDED, zone: 'b' })])
  expect(troubleText('unrecorded', load, ['a', 'b'], seconds(10, 20))).toBe(
    'Service in b was not measured, because the clients there were lost.',
  )
})

test('a doubt also names a zone that has lost only a client of the background load', () => {
  const background = [
    { zone: 'b', kind: 'insert', ...UNRECORDED, dueNs: 15e9, doneNs: 15e9, count: 9 },
  ] as const
  expect(
    troubleText('unrecorded', loadOf([], { background }), ['a', 'b'], seconds(10, 20)),
  ).toMatch(/^Service in b /)
})
