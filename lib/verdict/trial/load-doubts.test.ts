import { expect, test } from 'vitest'
import { canLoadCause } from './load-doubts.ts'

test('a busy machine explains a starved client, but no harm and no doubt of another version', () => {
  const kinds = ['client-starved', 'harm', 'of-another-version', undefined]
  expect(kinds.map((kind) => canLoadCause(kind))).toEqual([true, false, false, false])
})
