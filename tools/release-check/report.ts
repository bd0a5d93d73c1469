import { formatDuration } from '../../lib/base/std/text.ts'
import type { Attempt } from './attempts.ts'
import type { Part } from './parts.ts'

/** The attempt that decides a part: the last that passed or failed, or else the last of all. */
function decisive(attempts: readonly Attempt[], name: string): Attempt | undefined {
  const own = attempts.filter(({ part }) => part === name)
  return own.findLast(({ outcome }) => outcome === 'passed' || outcome === 'failed') ?? own.at(-1)
}

export function notYetPassed(parts: readonly Part[], attempts: readonly Attempt[]): Part[] {
  return parts.filter(({ name }) => decisive(attempts, name)?.outcome !== 'passed')
}

/**
 * Reports on the planned parts, and on all others that ran on this commit. So another seed can't hide
 * a failure. The exit code is 0 if all passed, 1 if one failed, and 2 if one has no result.
 */
export function report(
  planned: readonly Part[],
  attempts: readonly Attempt[],
): { readonly lines: readonly string[]; readonly exitCode: number } {
  const names = [
    ...new Set([...planned.map(({ name }) => name), ...attempts.map(({ part }) => part)]),
  ]
  const count = (outcome: Attempt['outcome']): number =>
    names.filter((name) => decisive(attempts, name)?.outcome === outcome).length
  const failed = count('failed')
  const open = notYetPassed(planned, attempts).filter(
    ({ name }) => decisive(attempts, name)?.outcome !== 'failed',
  ).length
  const exitCode = failed > 0 ? 1 : open > 0 ? 2 : 0
  const answer = ['has passed.', 'has failed.', 'is not complete. Start it again to go on.'][
    exitCode
  ]
  const counts = `${count('passed')} passed, ${failed} failed, ${open} without a result`
  const lines = names.flatMap((name) => linesOf(name, attempts))
  return { lines: [...lines, `The release check ${answer}`, counts], exitCode }
}

function linesOf(name: string, attempts: readonly Attempt[]): string[] {
  const attempt = decisive(attempts, name)
  if (attempt === undefined) return [`- ${name} has not run.`]
  const { outcome, durationMs, reason, log, skippedTests } = attempt
  const time = formatDuration(durationMs)
  const line = {
    passed: `✔ ${name} passed in ${time}.`,
    failed: `✘ ${name} failed after ${time}: ${log}`,
    'cut-off': `? ${name} was cut off (${reason}): ${log}`,
    'tree-changed': `? ${name} has no result, because the working tree changed while it ran.`,
  }[outcome]
  const others = attempts.filter(
    (other) => other.part === name && other !== attempt && other.outcome !== 'passed',
  )
  return [
    line,
    ...others.map((other) => `    Another attempt ended as ${other.outcome}: ${other.log}`),
    ...skippedTests.map((test) => `    It skipped: ${test}`),
  ]
}
