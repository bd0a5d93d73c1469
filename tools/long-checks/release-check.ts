import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { labTests, secondsInPairs } from '../check/lab-tests.ts'
import { runTool } from '../check/run-tool.ts'
import { vitestOnLab } from '../check/steps.ts'
import { npmScript, type Part } from './part.ts'
import { checkCommand, type CheckFlags, runCheck } from './run-check.ts'

const notInCi = labTests(INSTALL_ROOT).filter(({ tier }) => tier === 'release')
const parts: readonly Part[] = [
  { name: 'smoke', minutes: 8, command: ['npm', 'test'], counts: 'step' },
  { name: 'check', minutes: 19, command: npmScript('check'), counts: 'step' },
  { name: 'mutants', minutes: 10, command: npmScript('mutants'), counts: 'step' },
  {
    name: 'lab',
    minutes: Math.ceil(secondsInPairs(notInCi) / 60),
    command: vitestOnLab('lab*', ...notInCi.map(({ file }) => file)),
    counts: 'vitest',
  },
]

const flags = checkCommand('release-check', "Runs the tests that the nights don't run.")
  .parse()
  .opts<CheckFlags>()
const check = { title: 'The release check', folder: 'reports/release-check', parts }
await runTool((signal) => runCheck(check, flags, signal))
