import { expect, test } from 'vitest'
import { readYaml } from './read-yaml.ts'

test('too many values are refused, but not a long text that looks like them', () => {
  const keys = '  a: b\n'.repeat(251_000)
  expect(() => readYaml(`data:\n${keys}`, 'big.yaml')).toThrow(
    'big.yaml:1: the document has more than 500,000 values',
  )
  expect(readYaml(`data: |\n${keys}`, 'big.yaml')).toHaveLength(1)
})
