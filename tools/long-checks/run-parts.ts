import { filesSince, headCommit } from '../check/git.ts'
import { runStep, type StepResult } from '../check/run-step.ts'
import { UsageError } from '../check/run-tool.ts'
import { type CheckStep, MINUTE_MS } from '../check/steps.ts'
import type { View } from '../check/view.ts'
import { addAttempt, type Attempt, readAttempts } from './attempts.ts'
import { limitMinutesOf, type Part } from './part.ts'

export interface RunParams {
  readonly root: string
  readonly commit: string
  /** The folder for the attempts and logs of this commit, from the root. */
  readonly folder: string
  /** No part runs beyond this time from now. */
  readonly withinMs: number
  readonly signal: AbortSignal
  readonly show: Pick<View, 'begin' | 'end'> & Partial<Pick<View, 'progress'>>
}

/**
 * Runs the parts in turn, and records each attempt. It goes on after a failure, and begins no part
 * whose estimate exceeds the time that is left.
 *
 * @throws UsageError if the working tree is not the commit, before or after any part
 */
export async function runParts(parts: readonly Part[], params: RunParams): Promise<void> {
  const { root, commit, folder, signal, show } = params
  const endMs = performance.now() + params.withinMs
  let difference = differenceFrom(root, commit)
  for (const part of parts) {
    if (signal.aborted || difference !== undefined) break
    const leftMs = Math.floor(endMs - performance.now())
    if (leftMs < part.minutes * MINUTE_MS) continue
    const limitMs = Math.min(limitMinutesOf(part) * MINUTE_MS, leftMs)
    const step: CheckStep = { ...part, about: part.name, limitMs }
    // Each attempt has its own folder, so that a repeat keeps the log of a failure.
    const logs = `${folder}/${readAttempts(root, folder).length + 1}`
    show.begin(step)
    const result = await runStep(root, step, signal, logs, show.progress)
    show.end(step, result)
    difference = differenceFrom(root, commit)
    const { durationMs, reason, skippedTests, log } = result
    const outcome = difference === undefined ? outcomeOf(result) : 'tree-changed'
    addAttempt(root, folder, { part: part.name, outcome, durationMs, reason, skippedTests, log })
  }
  if (difference !== undefined) {
    throw new UsageError(
      `The results must belong to commit ${commit.slice(0, 8)}, but ${difference}. Commit or undo that, and start again.`,
    )
  }
}

function outcomeOf({ counts, wasCutOff }: StepResult): Attempt['outcome'] {
  if (wasCutOff) return 'cut-off'
  return counts.failed === 0 && counts.passed > 0 ? 'passed' : 'failed'
}

function differenceFrom(root: string, commit: string): string | undefined {
  if (headCommit(root) !== commit) return 'HEAD has moved'
  const [first, ...others] = filesSince(root, commit)
  if (first === undefined) return undefined
  return others.length === 0 ? `${first} differs` : `${first} and other files differ`
}
