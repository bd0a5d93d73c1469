import { expect, test } from 'vitest'
import { PreflightError } from '../../../base/model/errors.ts'
import { readYaml } from './read-yaml.ts'
import { KUBECTL_READS } from '../testing/kubectl-reads.ts'

/** The values of a text; null if the text is refused, as in the record. */
function read(text: string): unknown {
  try {
    return readYaml(text, 'a.yaml').map(({ value }) => value)
  } catch (error) {
    if (error instanceof PreflightError) return null
    throw error
  }
}

const parse = (json: string | null): unknown => JSON.parse(json ?? 'null')

test.for(Object.entries(KUBECTL_READS.scalars))('the scalar %j is %s', ([text, value]) => {
  expect(read(`a: ${text}`)).toEqual(value === null ? null : [{ a: parse(value) }])
})

test.for(Object.entries(KUBECTL_READS.files))('the file %j holds %s', ([text, values]) => {
  expect(read(text)).toEqual(parse(values))
})

test.for([
  ['a: &k x\nb:\n  *k:\n    c: 1\n    d: 2', { a: 'x', b: { x: { c: 1, d: 2 } } }],
  ['- &k x\n- *k: 1\n- { *k: 2 }', ['x', { x: 1 }, { x: 2 }]],
  ['a: &k x\n*k: |\n  *k: y\nb: "*k: "', { a: 'x', x: '*k: y\n', b: '*k: ' }],
] as const)('an alias may be a key, as for kubectl: %j', ([text, value]) => {
  expect(readYaml(text, 'a.yaml')[0]?.value).toEqual(value)
})

test('what can’t be read is named by its line, and so is what is probably not meant', () => {
  const notices: string[] = []
  const text = 'a: 1\n---\n\nb: 1\nc:\n  - d: 12345678901234567890\n    d: 2\n'
  const [, second] = readYaml(text, 'a.yaml', (notice) => notices.push(notice))
  expect(second?.lineOf(second.value)).toBe(4)
  expect(notices).toEqual([
    'a.yaml:6: a number has too many digits, and is rounded. Put it in quotes.',
    'a.yaml:7: the key "d" is there twice. The last one counts, as for kubectl.',
  ])
  expect(() => readYaml('a: 1\n---\n\nb: *x\n', 'a.yaml')).toThrow(
    'a.yaml:4: there is no anchor &x.',
  )
})

test('aliases that stand for more than anybody means are refused', () => {
  const lists = Array.from({ length: 9 }, (_, index) => {
    const aliases = Array.from({ length: 9 }, () => `*x${index}`).join(', ')
    return `x${index + 1}: &x${index + 1} [${aliases}]\n`
  })
  expect(() => readYaml(`x0: &x0 a\n${lists.join('')}`, 'a.yaml')).toThrow('too much')
})

test('the limits of depth and size are stated', () => {
  const brackets = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth)
  expect(readYaml(brackets(100), 'a.yaml')).toHaveLength(1)
  for (const text of [brackets(101), brackets(5000), `${'- '.repeat(10_000)}a\n- b`]) {
    expect(() => readYaml(text, 'a.yaml')).toThrow(
      'a.yaml:1: it is nested more than 100 levels deep',
    )
  }
  expect(() => readYaml(`a: ${'b'.repeat(2 ** 23)}`, 'a.yaml')).toThrow(
    'a.yaml has more than 8 MiB',
  )
})
