import { expect, test } from 'vitest'
import { parseManifests, readObjects } from './manifests.ts'
import { Repository } from './repository/repository.ts'
import { repositoryOf } from './testing/repository.ts'

/** An object whose aliases stand for about `size * count` values. */
const aliased = (name: string, size: number, count: number) =>
  `apiVersion: example.com/v1\nkind: Thing\nmetadata: {name: ${name}}\n` +
  `a: &a [${'x, '.repeat(size)}]\nb: [${'*a, '.repeat(count)}]\n`

const filesOf = (files: number, size: number, count: number) =>
  Object.fromEntries(
    Array.from({ length: files }, (_, at) => [`a${at}.yaml`, aliased(`a${at}`, size, count)]),
  )

function readEach(root: string): Repository {
  const repository = new Repository([root], { tell: () => undefined })
  for (const file of repository.walk(root)) repository.read(file)
  return repository
}

test('small files share one limit for their aliases, and hide no ordinary file', async () => {
  const root = repositoryOf({ ...filesOf(12, 1000, 80), 'z.yaml': aliased('z', 10, 3) })
  await expect(readObjects(root)).rejects.toThrow('aliases stand for too much')
  const repository = readEach(root)
  expect(repository.leftOut).toHaveLength(6)
  expect(repository.peek(`${root}/z.yaml`).objects).toHaveLength(1)
}, 60_000)

test('a file with a few aliases needs only its own share, so any number of them is read', () => {
  const budget = { aliasedValues: 0, aliasedCharacters: 0, reparsedCharacters: 0 }
  expect(parseManifests(aliased('a', 15, 4), 'a.yaml', undefined, { budget })).toHaveLength(1)
})

test.each([
  ['name: {{ .Values.name }}', 'the folder with its Chart.yaml'],
  ['[{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}}]', 'kind: List'],
  [`a: b: "${'{{'.repeat(500_000)}"\n\u{A0}`, 'no-break spaces'],
])('a text that is no manifest gets its own hint (%#)', (text, hint) => {
  expect(() => parseManifests(text, 'a.yaml')).toThrow(
    expect.objectContaining({ hint: expect.stringContaining(hint) }),
  )
})
