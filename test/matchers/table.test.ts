import { globSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { type Cases, problemsOf } from './frame.ts'
import { publicMatchers } from './public-matchers.ts'

/** These only count a loss, so nothing refutes them. They need an unknown case instead of a false one. */
const NEVER_FALSE = new Set([
  'ClientsExpectations.toHaveTheirLossMeasured',
  'MessagesExpectations.toHaveTheirLossMeasuredOn',
])

const files = globSync(join(import.meta.dirname, '*.cases.ts')).toSorted()
const modules: { cases: Cases }[] = await Promise.all(files.map((file) => import(file)))
const table = modules.flatMap(({ cases }) =>
  Object.entries(cases).flatMap(([matcher, all]) => all.map((one) => ({ matcher, one }))),
)

for (const { matcher, one } of table) {
  test(`${matcher}, ${one[0]}: ${one[1].source}`, async () => {
    expect(await problemsOf(matcher, one)).toEqual([])
  })
}

test('every public matcher has a true, a false and an empty case', () => {
  const matchers = publicMatchers(INSTALL_ROOT)
  const present = new Set(table.map(({ matcher, one: [kind] }) => `${matcher}: ${kind}`))
  const needed = matchers.flatMap((matcher) =>
    ['true', NEVER_FALSE.has(matcher) ? 'unknown' : 'false', 'empty'].map(
      (kind) => `${matcher}: ${kind}`,
    ),
  )
  expect(needed.filter((name) => !present.has(name))).toEqual([])
  // This also fails if the search for matchers has lost some.
  expect(table.map(({ matcher }) => matcher).filter((name) => !matchers.includes(name))).toEqual([])
})
