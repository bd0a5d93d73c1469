import { globSync, readFileSync } from 'node:fs'
import { dirname, join, matchesGlob } from 'node:path'
import { SETUP_FILES, unitTests } from './unit-tests.ts'

/*
 * Tests also start programs and read pages and manifests, which no import shows. So each string of a
 * source counts as a path, from that source and from the project's root.
 */

const SOURCES = '{lib,lab,fixtures,scenarios,test,tools,examples}/**/*.{ts,js}'
const CODE = /\.[jt]s$/
const TEST_CODE = /^(test|tools)\/|\/testing\/|\.test\.ts$/
const NEVER_RUNS = /^\s*(\/\/|\/?\*).*|^(import|export) type \{[^}]*\} from .*/gm
/** A whole string, the path after a template's last variable, or the folder before its first. */
const PATH = /(?<=['`]|\}\/)[\w./*{},-]+(?=['`])|(?<=`)[\w./-]+\/(?=[\w.-]*\$\{)/g

const FOR_ALL_TESTS = new Set([
  ...SETUP_FILES,
  'test/setup.ts',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'vitest.config.ts',
])

/** The code that a module runs without naming it. */
const ALSO_RUNS: Readonly<Record<string, string>> = {
  'lib/runner/project/collect.ts': 'scenarios/**',
  'lib/discovery/topology/catalog.ts': 'lib/databases/built-in.ts',
  'lib/discovery/server-config/ignored-variables.ts': 'lib/databases/built-in.ts',
  'lib/cluster/manifests/operator-objects.ts': 'lib/databases/built-in.ts',
  'test/matchers/table.test.ts': 'test/matchers/*.cases.ts',
}

/** Reads all sources, and returns a function that gives the unit tests which changed files can reach. */
export function reachedTests(root: string): (changed: readonly string[]) => string[] {
  const tests = unitTests(root)
  const namedBy = sourcesByPath(root)
  return (changed) => {
    if (changed.some((file) => FOR_ALL_TESTS.has(file))) return tests
    const reached = new Set(changed.flatMap((file) => firstReachedBy(file, namedBy)))
    for (const file of reached) for (const user of namedBy.get(file) ?? []) reached.add(user)
    return tests.filter((file) => reached.has(file))
  }
}

/** A changed file if it is code, and the sources that name it, one of its folders, or a pattern for it. */
function firstReachedBy(file: string, namedBy: ReadonlyMap<string, readonly string[]>): string[] {
  if (file.endsWith('.snap')) return [file.replace(/__snapshots__\/(.*)\.snap$/, '$1')]
  const isPage = file.endsWith('.md')
  // Tests that copy a folder of code don't read its README.
  const covers = (path: string): boolean =>
    /[*{]/.test(path)
      ? matchesGlob(file, path)
      : path === file || ((!isPage || path.startsWith('docs')) && file.startsWith(`${path}/`))
  const readers = [...namedBy].flatMap(([path, sources]) => (covers(path) ? sources : []))
  // The product names pages and folders of code, but reads only the examples.
  const ofTests = readers.filter((source) => TEST_CODE.test(source))
  if (!CODE.test(file)) return isPage ? ofTests : readers
  // A deleted file is only found by its pattern.
  const runners = Object.entries(ALSO_RUNS).flatMap(([source, pattern]) =>
    covers(pattern) ? source : [],
  )
  return [file, ...runners, ...(file.startsWith('examples/') ? readers : ofTests)]
}

function sourcesByPath(root: string): Map<string, string[]> {
  const namedBy = new Map<string, string[]>()
  for (const source of globSync(SOURCES, { cwd: root, exclude: ['**/node_modules'] })) {
    const text = readFileSync(join(root, source), 'utf8').replaceAll(NEVER_RUNS, '')
    // A single word such as 'lab' is a path only where paths are made.
    const isPath = /'node:(path|fs)/.test(text) ? /\w/ : /\w[./]|[./]\w/
    const named = (text.match(PATH) ?? [])
      .filter((word) => isPath.test(word))
      .flatMap((word) => [join(word, '.'), join(dirname(source), word, '.')])
    const unnamed = globSync(ALSO_RUNS[source] ?? [], { cwd: root })
    for (const path of new Set([...named, ...unnamed])) {
      const sources = namedBy.get(path) ?? []
      sources.push(source)
      namedBy.set(path, sources)
    }
  }
  return namedBy
}
