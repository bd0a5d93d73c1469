import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { promisify } from 'node:util'
import { z } from 'zod'
import { architectureOf } from '../../base/model/architectures.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { budgetMs } from '../../base/std/budgets.ts'
import { LAB_COMMAND } from './lab.ts'

const findingsSchema = z.array(
  z.object({ check: z.string(), state: z.string(), text: z.string(), todo: z.string().optional() }),
)

/**
 * Refuses a user or a kind of host that can't have a lab, without the seconds that a run takes to reach
 * `lab up`. The usual host costs no time.
 */
export async function refuseUnfitHost(): Promise<void> {
  const isUsual =
    process.platform === 'linux' && architectureOf(process.arch) && process.getuid?.() === 0
  if (isUsual && existsSync('/usr/bin/apt-get')) return
  const [program, ...prefix] = LAB_COMMAND
  const { stdout } = await promisify(execFile)(program, [...prefix, 'check'], {
    timeout: budgetMs('labCommand'),
  })
  const problem = findingsSchema
    .parse(JSON.parse(stdout))
    .find(
      ({ check, state }) => state === 'problem' && ['system', 'root', 'programs'].includes(check),
    )
  if (problem) throw new PreflightError(problem.text, { hint: problem.todo ?? '' })
}
