import { globSync, readFileSync } from 'node:fs'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { availableParallelism, tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { startVitest } from 'vitest/node'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { findMutants, instrument, type Mutant } from './find-mutants.ts'
import { withoutSameResult } from './same-result.ts'

/**
 * `npx node test/mutants/main.ts [FILTER…]`: removes each condition of the verdict in turn, and wants a test to
 * turn red. A filter is a part of a source's path.
 */

const VERDICT = [
  'lib/verdict/**/*.ts',
  'lib/**/plan-trial{,.test}.ts',
  'lib/runner/scenario/headroom/*.ts',
  'lib/runner/scenario/clients/{under-load,hold,record-load,spared-zones}{,.test}.ts',
  'lib/runner/scenario/zone-test/steady-service{,.test}.ts',
  'lib/runner/worker/conduct{,.test}.ts',
  'lib/runner/scenario/faults/hold-time.ts',
  'lib/runner/scenario/faults/{fault-reach,server-catch-up,catch-up-watch}{,.test}.ts',
]

const filters = process.argv.slice(2)
const files = globSync(VERDICT, { cwd: INSTALL_ROOT, exclude: ['**/testing/**'] }).toSorted()
const tests = files.filter((file) => file.endsWith('.test.ts'))
const sources = files.filter((file) => !tests.includes(file))
const wrong = filters.find((filter) => !sources.some((file) => file.includes(filter)))
if (wrong !== undefined) throw new Error(`No source of the verdict has "${wrong}" in its path.`)

const mutants = new Map<string, readonly Mutant[]>()
for (const file of sources) {
  if (filters.length > 0 && !filters.some((filter) => file.includes(filter))) continue
  const source = await readFile(join(INSTALL_ROOT, file), 'utf8')
  mutants.set(file, withoutSameResult(file, findMutants(file, source)))
}
await using temp = await mkdtempDisposable(join(tmpdir(), 'zonefall-mutants-'))
const killedFile = join(temp.path, 'killed')
await writeFile(killedFile, '')

const plugin = {
  name: 'mutants',
  enforce: 'pre',
  transform: (source: string, path: string): string | undefined => {
    const inFile = mutants.get(relative(INSTALL_ROOT, path))
    return inFile && instrument(source, inFile)
  },
} as const
const options = {
  watch: false,
  reporters: ['dot'],
  maxWorkers: availableParallelism(),
  // On a busy machine, a test that runs out of time would seem to have noticed its mutant.
  testTimeout: 0,
  // The cache would keep a source as an earlier run with other filters has left it.
  fsModuleCache: false,
}
const setupFiles = [join(import.meta.dirname, 'try-mutants.ts')]

const ofWholeTrials = tests.filter((test) =>
  readFileSync(join(INSTALL_ROOT, test), 'utf8').includes('/run-trial.ts'),
)
const ofParts = [
  ...tests.filter((test) => !ofWholeTrials.includes(test)),
  'lib/runner/scenario/clients/',
  'lib/runner/scenario/headroom/',
  'lib/runner/worker/',
  'test/matchers/',
]
const own = tests.filter((test) => mutants.has(test.replace('.test.ts', '.ts')))
/** A test runs again for each mutant that is left, so the quick and the near ones come first. `mostMs` limits a test's CPU time. */
const rounds = [
  { scope: 'own', paths: own, mostMs: 250 },
  { scope: 'all', paths: ofParts, mostMs: 100 },
  { scope: 'own', paths: own },
  { scope: 'folder', paths: [...tests, 'lib/runner/worker/', 'lib/runner/scenario/zone-test/'] },
  { scope: 'all', paths: ofParts },
  { scope: 'all', paths: [...ofWholeTrials, 'lib/runner/scenario/zone-test/', 'test/replays/'] },
]
const all = [...mutants.values()].flat()
let unnoticed = all
for (const { scope, paths, mostMs = Infinity } of rounds) {
  if (unnoticed.length === 0 || paths.length === 0) continue
  console.log(`Mutants to try: ${unnoticed.length}`)
  const env = { KILLED_MUTANTS: killedFile, MUTANTS_SCOPE: scope, MUTANTS_MOST_MS: `${mostMs}` }
  const overrides = { plugins: [plugin], test: { setupFiles, hookTimeout: 0 } }
  const vitest = await startVitest('test', paths, { ...options, env }, overrides)
  await vitest.close()
  const killed = new Set((await readFile(killedFile, 'utf8')).split('\n'))
  unnoticed = all.filter(({ id }) => !killed.has(id))
}

for (const { id } of unnoticed) console.log(`No test noticed: ${id}`)
console.log(`${all.length - unnoticed.length} passed, ${unnoticed.length} failed, 0 skipped`)
if (unnoticed.length > 0) process.exitCode = 1
