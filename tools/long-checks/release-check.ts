import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { labTests, secondsInPairs } from '../check/lab-tests.ts'
import { runTool } from '../check/run-tool.ts'
import { vitestOnLab } from '../check/steps.ts'
import type { Part } from './part.ts'
import { parseFlags, runCheck } from './run-check.ts'

const notInCi = labTests(INSTALL_ROOT).filter(({ tier }) => tier === 'release')
const parts: readonly Part[] = [
  { name: 'smoke', minutes: 8, command: ['npm', 'test'], counts: 'step' },
  { name: 'check', minutes: 19, command: ['npm', 'run', 'check'], counts: 'step' },
  { name: 'mutants', minutes: 37, command: ['node', 'test/mutants/main.ts'], counts: 'step' },
  {
    name: 'lab',
    minutes: Math.ceil(secondsInPairs(notInCi) / 60),
    command: vitestOnLab('lab*', ...notInCi.map(({ file }) => file)),
    counts: 'vitest',
  },
]

const flags = parseFlags(
  'release-check',
  'Runs all of CI, the mutants, and the other lab tests that are not long.',
)
const check = { title: 'The release check', folder: 'reports/release-check', parts }
await runTool((signal) => runCheck(check, flags, signal))
