import type { ScenarioResult } from '../model/scenario.ts'
import { countOutcomes, type RunSummary } from '../model/summary.ts'
import {
  adviceFor,
  brokenLimits,
  openResults,
  outcomeOfRun,
  whatText,
  worstFirst,
} from './explain.ts'
import { numbersLine } from './fault-numbers.ts'
import { triesText } from './parts.ts'
import { cutLine } from './text.ts'

const REASON_LIMIT = 400
const MARKS = { pass: '✅', fail: '❌', unknown: '❓', skipped: '➖' } as const

/**
 * A summary of the run in GitHub's Markdown: the verdict, the scenarios that did not pass with
 * their reasons, and the faults.
 */
export function toMarkdown(summary: RunSummary): string {
  const { pass, fail, unknown, skipped } = countOutcomes(summary.results)
  const problems = [
    ...summary.undoErrors,
    ...summary.leaks,
    ...summary.harnessErrors,
    ...triesText(summary),
  ]
  const numbers = worstFirst(summary.results).flatMap(({ id, numbers: faults = [] }) =>
    faults.map((fault) => `| ${plain(id)} | ${plain(numbersLine(fault))} |`),
  )
  return `${[
    `## ${MARKS[outcomeOfRun(summary)]} ${plain(summary.verdictText)}`,
    `${pass} passed, ${fail} failed, ${unknown} unknown, ${skipped} skipped · run ${plain(summary.runId)}`,
    ...problems.map((problem) => `- ${plain(problem)}`),
    ...openResults(summary.results).map((result) => openItem(result, summary)),
    ...(numbers.length === 0
      ? []
      : [['| scenario | what its fault did |', '|---|---|', ...numbers].join('\n')]),
  ].join('\n\n')}\n`
}

function openItem(result: ScenarioResult, summary: RunSummary): string {
  const { outcome, id, title, reason = 'No reason was given.' } = result
  return [
    `### ${MARKS[outcome]} ${plain(id)}`,
    plain(title),
    `**${plain(reason)}**`,
    ...brokenLimits(result).map(
      (measure) =>
        `- ${plain(measure.of)}: ${plain(whatText(measure))} **${plain(measure.value)}** (limit: ${plain(measure.limit ?? 'none')})`,
    ),
    ...adviceFor(result, summary).map((line) => `→ ${plain(line)}`),
  ].join('\n\n')
}

/** Escapes a text, so that Markdown and HTML show it as it is. */
function plain(text: string): string {
  return cutLine(text, REASON_LIMIT).replaceAll(/[\\`*_{}[\]<>|#&~]/g, String.raw`\$&`)
}
