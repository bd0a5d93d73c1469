import { type LineStyle, markedLines, paint } from '../../lib/report/terminal-text.ts'
import { LiveRegion } from '../../lib/report/terminal-live.ts'
import { terminalMode } from '../../lib/report/terminal.ts'
import { cleanText, formatDuration } from '../../lib/base/std/text.ts'
import { formatCounts } from './counts.ts'
import type { StepResult } from './run-step.ts'
import type { CheckStep } from './steps.ts'

const MAX_SKIPPED_SHOWN = 20
/** How often a log gets the progress of a step. */
const LOGGED_PROGRESS_MS = 60_000

/** Prints one line for each step, and the output of a step only when it is red. */
export interface View {
  begin(step: CheckStep): void
  readonly progress: (text: string | undefined) => void
  end(step: CheckStep, result: StepResult): void
  finish(lines: readonly string[]): void
}

export function createView(): View {
  const { stdout } = process
  const { isTTY, color } = terminalMode({ stream: stdout })
  const style: LineStyle = { color, columns: undefined }
  let current:
    | { readonly name: string; readonly beganMs: number; text: string; loggedMs: number }
    | undefined
  const live = new LiveRegion(stdout, () =>
    current === undefined
      ? []
      : [{ indent: 0, text: current.text, elapsed: passed(performance.now() - current.beganMs) }],
  )
  const print = (lines: readonly string[]): void => {
    if (isTTY) live.print(lines)
    else if (lines.length > 0) stdout.write(`${lines.join('\n')}\n`)
  }
  // Nobody reads the output anymore, but the steps must still be ended in order.
  stdout.on('error', () => {})
  return {
    begin: ({ name }) => {
      current = { name, beganMs: performance.now(), text: name, loggedMs: performance.now() }
      print([])
    },
    progress: (text) => {
      if (current === undefined) return
      current.text = `${current.name} ${text ?? ''}`.trimEnd()
      if (isTTY || performance.now() - current.loggedMs < LOGGED_PROGRESS_MS) return
      current.loggedMs = performance.now()
      print([`… ${current.text} ${passed(current.loggedMs - current.beganMs)}`])
    },
    end: (step, result) => {
      current = undefined
      print(stepLines(step, result, style))
    },
    finish: (lines) => {
      print(lines)
      if (isTTY) live.stop()
    },
  }
}

/** Names the tests of a step that can't run on this host. */
export function leftOutLines(step: CheckStep): string[] {
  return (step.leftOut?.() ?? []).flatMap(({ files, why }) => [
    `  - left out, because ${why}:`,
    ...files.map((file) => `      ${file}`),
  ])
}

function passed(ms: number): string {
  return `(${formatDuration(ms)})`
}

function stepLines(step: CheckStep, result: StepResult, style: LineStyle): string[] {
  const { counts, reason, durationMs, skippedTests, tail } = result
  const name = step.name.padEnd(9)
  if (counts.failed === 0 && counts.passed === 0) {
    return markedLines('-', `${name} skipped: ${reason ?? 'nothing to do'}`, style, { mark: 'dim' })
  }
  const tests = step.counts === 'step' ? '' : `  ${formatCounts(counts)}`
  const why = reason === undefined ? '' : `  ${reason}`
  const line = `${name} ${formatDuration(durationMs).padEnd(7)}${tests}${why}`.trimEnd()
  const lines = counts.failed > 0 ? [red(line, style)] : [`${paint('✔', 'green', style)} ${line}`]
  for (const test of skippedTests.slice(0, MAX_SKIPPED_SHOWN)) {
    lines.push(...markedLines('-', `skipped: ${test}`, style, { indent: 2, mark: 'dim' }))
  }
  const more = skippedTests.length - MAX_SKIPPED_SHOWN
  if (more > 0) lines.push(`  … and ${more} more`)
  lines.push(...leftOutLines(step))
  if (counts.failed > 0) {
    lines.push(...tail.map((text) => `    ${cleanText(text)}`.trimEnd()))
    lines.push(`  all of it: ${result.log}`)
  }
  return lines
}

function red(line: string, style: LineStyle): string {
  return `${paint('✘', 'red', style)} ${line}`
}
