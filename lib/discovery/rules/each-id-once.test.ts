import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { allRules } from './rules.ts'

// Commands only read ids, and a driver has its own for what a fault would destroy.
const sources = globSync('{lib,fixtures}/**/*.ts', { cwd: INSTALL_ROOT })
  .filter((file) => !/\.test\.ts$|\/(testing|cli|driver)\//.test(file))
  .map((file) => ({ file, text: readFileSync(join(INSTALL_ROOT, file), 'utf8') }))
const ids = allRules().map(({ id }) => id)
/** These words also name how a query can fail. */
const HOMONYMS = new Set(['no-answer'])

test('each id stands in one place, except in comparisons', () => {
  const places = ids.map((id) => ({
    id,
    files: sources.flatMap(({ file, text }) =>
      Array.from(
        text.matchAll(new RegExp(HOMONYMS.has(id) ? `id: '${id}'` : `(?<![=!]== )'${id}'`, 'g')),
        () => file,
      ),
    ),
  }))
  expect(places.filter(({ files }) => files.length !== 1)).toEqual([])
})

test('no risk or cause has an id that the list of rules lacks', () => {
  const raised = sources
    .filter(({ file }) =>
      /^lib\/(databases|verdict|discovery\/(recognition|rules)|runner\/(results|scenario\/zone-test))\//.test(
        file,
      ),
    )
    .flatMap(
      ({ text }) =>
        text.match(/(?<=\bid: ')[a-z]+(-[a-z]+)+(?=',\s+(severity|reason|fix|zones)\b)/g) ?? [],
    )
  expect(raised.filter((id) => !ids.includes(id))).toEqual([])
  expect(new Set(ids).size).toBe(ids.length)
})

test('the shared rules name no product', () => {
  const product =
    /postgres|patroni|cnpg|cloudnative|mysql|galera|mongo|\bredis(?!patch)|valkey|cassandra|kafka/i
  const shared = sources.filter(({ file }) =>
    /^lib\/discovery\/(rules|survey|topology)\//.test(file),
  )
  expect(shared.filter(({ text }) => product.test(text)).map(({ file }) => file)).toEqual([])
})
