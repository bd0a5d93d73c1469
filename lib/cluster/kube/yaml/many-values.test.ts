import { expect, test } from 'vitest'
import { readYaml } from './read-yaml.ts'

test('too many values are refused before they are parsed', () => {
  const keys = '  a: b\n'.repeat(251_000)
  expect(() => readYaml(`data:\n${keys}`, 'big.yaml')).toThrow(
    'big.yaml:1: the document has more than 500,000 values',
  )
})
