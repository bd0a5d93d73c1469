import { expect, test, vi } from 'vitest'
import { PreflightError } from '../../../base/model/errors.ts'
import { readYaml } from './read-yaml.ts'
import { newReadingBudget } from './reading-budget.ts'
import { splitDocuments } from './split-documents.ts'

const list = (item: string, length: number) => `[${Array(length).fill(item).join(',')}]`
const aliased = (anchor: string, times: number) => `x: &x ${anchor}\nz: ${list('*x', times)}\n`

function refusal(text: string): string {
  try {
    readYaml(text, 'a.yaml')
  } catch (error) {
    if (error instanceof PreflightError) return error.message
    throw error
  }
  return 'It was read.'
}

test('a hundredfold expansion is refused in a long list', () => {
  expect(refusal(aliased(list('a', 6000), 90))).toBe(
    'a.yaml:2: aliases stand for too much: more than 500,000 values, which is the most that zonefall reads.',
  )
})

test('the documents of a file share the limit, and so do files with one budget', () => {
  const one = aliased(list('a', 2000), 90)
  expect(refusal([one, one, one].join('---\n'))).toMatch(/^a.yaml:8: .* 500,000 values/)
  const budget = { ...newReadingBudget(), aliasedValues: 15 }
  const read = () => readYaml(aliased('a', 10), 'a.yaml', undefined, budget)
  expect(read()).toHaveLength(1)
  expect(read).toThrow('aliases stand for too much')
})

test('long texts behind aliases count, also as keys', () => {
  const long = 'a'.repeat(10_000)
  expect(refusal(aliased(long, 900))).toContain('more than 8 MiB of text')
  expect(refusal(aliased(`{"${long}": 1}`, 900) + `b: ${list('b', 99)}`)).toContain('8 MiB of text')
})

test('merges count, although they add nothing', () => {
  const maps = [1, 2, 3, 4].map((at) => `m${at}: &m${at} {<<: ${list(`*m${at - 1}`, 9)}}\n`)
  expect(refusal(`m0: &m0 {}\n${maps.join('')}`)).toContain('more than 99% of the document')
})

test('a template and a certificate for each of 300 workloads are read', () => {
  const env = Array.from({ length: 100 }, (_, at) => `{name: V${at}, value: v}`)
  const text = `base: &base {env: [${env.join(',')}], ca: ${'c'.repeat(4000)}}\nitems:\n${'- {<<: *base, name: a, image: b}\n'.repeat(300)}`
  const [file] = readYaml(text, 'a.yaml')
  expect(file?.value).toHaveProperty('items.299.env.99.name', 'V99')
})

test('an anchor gets a notice once, however often it is used', () => {
  const notices: string[] = []
  readYaml(aliased('{a: 1, a: 2}', 5), 'a.yaml', (notice) => notices.push(notice))
  expect(notices).toHaveLength(1)
})

test('a document is parsed again for its indentation only while the budget lasts', () => {
  const text = `a: [\n${'1,\n'.repeat(20)}]\n`
  expect(readYaml(text, 'a.yaml')).toHaveLength(1)
  const budget = { ...newReadingBudget(), reparsedCharacters: 1000 }
  expect(() => readYaml(text, 'a.yaml', undefined, budget)).toThrow('sufficiently indented')
})

test('JSON objects in a row keep their lines, and each character is copied a few times at most', () => {
  const text = `${JSON.stringify({ a: '}"\\', b: [{}] }, null, 1)}\n`.repeat(200)
  const slice = vi.spyOn(String.prototype, 'slice')
  const parts = splitDocuments(text, 'a.json')
  const copied = slice.mock.results.reduce((sum, { value }) => sum + value.length, 0)
  slice.mockRestore()
  expect(parts).toHaveLength(201)
  expect(copied).toBeLessThan(4 * text.length)
  const last = readYaml(text, 'a.json').at(-1)
  expect(last?.lineOf(last.value)).toBe(199 * 6 + 1)
})
