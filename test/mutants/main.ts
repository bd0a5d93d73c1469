import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { startVitest } from 'vitest/node'
import { INSTALL_ROOT } from '../../lib/std/installation.ts'
import { findMutants, instrument, type Mutant } from './find-mutants.ts'

/** `npm run mutants`: removes each condition of the verdict in turn, and wants a test to turn red. */

const VERDICT = [
  'lib/checkers/missing-writes.ts',
  'lib/checkers/outage.ts',
  'lib/verdict/trial/trial-history.ts',
  'lib/verdict/trial/evaluate-clients.ts',
  'lib/verdict/trial/evaluate-data.ts',
  'lib/verdict/trial/evaluate-application.ts',
  'lib/scenario/zone-test/plan-trial.ts',
  'lib/scenario/zone-test/zone-test-fixture.ts',
  'lib/verdict/run/zone-answer.ts',
  'lib/verdict/run/zone-coverage.ts',
  'lib/verdict/run/application-answer.ts',
  'lib/verdict/run/untried-risks.ts',
]
/** The quick tests come first, so that the slow ones have few mutants left to try. */
const TESTS = [
  'lib/checkers/missing-writes.test.ts',
  'lib/checkers/outage.test.ts',
  'lib/verdict/run/zone-answer.test.ts',
  'lib/verdict/run/untried-risks.test.ts',
  'lib/verdict/run/application-answer.test.ts',
  'lib/scenario/zone-test/plan-trial.test.ts',
  'lib/verdict/trial/trial-history.test.ts',
  'lib/verdict/trial/evaluate-clients.test.ts',
  'lib/verdict/trial/evaluate-application.test.ts',
  'test/replays/',
]

const mutants = new Map<string, readonly Mutant[]>()
for (const file of VERDICT) {
  mutants.set(file, findMutants(file, await readFile(join(INSTALL_ROOT, file), 'utf8')))
}
await using temp = await mkdtempDisposable(join(tmpdir(), 'zonefall-mutants-'))
const killedFile = join(temp.path, 'killed')
await writeFile(killedFile, '')

const plugin = {
  name: 'mutants',
  enforce: 'pre',
  transform: (source: string, path: string): string | undefined => {
    const own = mutants.get(relative(INSTALL_ROOT, path))
    return own && instrument(source, own)
  },
} as const
const options = {
  watch: false,
  reporters: ['dot'],
  maxWorkers: 1,
  hookTimeout: 0,
  env: { KILLED_MUTANTS: killedFile },
}
const setupFiles = [join(import.meta.dirname, 'try-mutants.ts')]
for (const tests of TESTS) {
  const vitest = await startVitest('test', [tests], options, {
    plugins: [plugin],
    test: { setupFiles },
  })
  await vitest.close()
}

const killed = new Set((await readFile(killedFile, 'utf8')).split('\n'))
const all = [...mutants.values()].flat()
const unnoticed = all.filter(({ id }) => !killed.has(id))
for (const { id } of unnoticed) console.log(`No test noticed: ${id}`)
console.log(`${all.length - unnoticed.length} passed, ${unnoticed.length} failed, 0 skipped`)
if (unnoticed.length > 0) process.exitCode = 1
