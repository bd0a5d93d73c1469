import { appendFile } from 'node:fs/promises'
import { PreflightError } from '../base/model/errors.ts'
import type { ScenarioInfo } from '../base/model/scenario.ts'
import { shellWord } from '../base/std/shell-word.ts'
import { plain } from '../report/markdown.ts'
import { checkRequired } from '../runner/plan/check-options.ts'
import type { Suite } from '../runner/plan/suites.ts'
import { suitesOnCluster } from '../runner/plan/suites-on-cluster.ts'
import type { TargetOptions } from '../runner/project/choose-target.ts'
import { tellOnce } from '../runner/project/notices.ts'

interface Flags extends Partial<TargetOptions> {
  readonly require?: readonly string[]
  readonly json?: boolean
}

/**
 * Prints the runs of these suites. With a context, it leaves out those that can't run there, and
 * names them on stderr and in the summary of a job on GitHub.
 *
 * @param known all scenarios of the project
 * @throws PreflightError if no suite is left, because a night without a run proves nothing
 */
export async function printSuites(
  known: readonly ScenarioInfo[],
  all: readonly Suite[],
  flags: Flags,
): Promise<void> {
  const { require: required = [], context } = flags
  checkRequired(required, known)
  const { kept, leftOut } =
    context === undefined ? { kept: all, leftOut: [] } : await suitesOnCluster(all, required, flags)
  for (const line of leftOut) tellOnce(line)
  const summary = process.env['GITHUB_STEP_SUMMARY']
  if (summary) await appendFile(summary, leftOut.map((line) => `- ${plain(line)}\n`).join(''))
  if (kept.length === 0) {
    throw new PreflightError(`No suite can run on the cluster of context ${context}.`, {
      hint: 'Give the cluster what the notes above name, or test another one.',
    })
  }
  const demand = required.length === 0 ? '' : ` --require ${shellWord(required.join(','))}`
  const suites = kept.map(({ name, args }) => ({ name, args: args + demand }))
  const commands = suites.map(({ name, args }) => `# ${name}\nnpx zonefall run ${args}`)
  // One line, because a workflow passes it on as a job's output.
  console.log(flags.json ? JSON.stringify(suites) : commands.join('\n'))
}
