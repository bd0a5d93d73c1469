import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import '../../test/setup.ts'
import { labTests } from '../check/lab-tests.ts'
import { runTool } from '../check/run-tool.ts'
import { longSuites, onDemand } from './long-suites.ts'
import { parseFlags, runCheck } from './run-check.ts'

const flags = parseFlags(
  'long',
  'Runs the long suites. The parts whose names begin with on-demand run only if a filter matches them.',
)

await runTool(async (signal) => {
  const [tests, scenarios] = [labTests(INSTALL_ROOT), await collectScenarios()]
  const check = {
    title: 'The long check',
    folder: 'reports/long',
    parts: longSuites(tests, scenarios),
    onDemand: onDemand(tests, scenarios),
  }
  return runCheck(check, flags, signal)
})
