import { type ScenarioResult, brokenLimits, whatText } from '../base/model/scenario.ts'
import { countOutcomes, type RunSummary } from '../base/model/summary.ts'
import { type AnswerItem, type AnswerView, answerViews, unexplainedResults } from './answer.ts'
import { adviceFor, outcomeOfRun, worstFirst } from './explain.ts'
import { numbersLine } from './fault-numbers.ts'
import { figureText } from './history/figures.ts'
import {
  sparkline,
  tellingSeries,
  trendHeading,
  trendSections,
  usualText,
} from './history/trend-text.ts'
import type { Trend } from './history/trend.ts'
import { triesText } from './parts.ts'
import { cleanText, cutLine } from '../base/std/text.ts'
import { headingAndNotes } from './heading.ts'

const REASON_LIMIT = 400
const ANSWER_LIMIT = 2_000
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
  const withoutRow = summary.results.filter(({ zoneTest }) => !(zoneTest && summary.zoneLoss))
  const numbers = worstFirst(withoutRow).flatMap(({ id, numbers: faults = [] }) =>
    faults.map((fault) => `| ${plain(id)} | ${plain(numbersLine(fault))} |`),
  )
  const { heading, notes } = headingAndNotes(summary)
  return `${[
    `## ${MARKS[outcomeOfRun(summary)]} ${plain(heading)}`,
    ...notes.map((note) => plain(note)),
    ...answerViews(summary).flatMap(answerBlocks),
    `${pass} passed, ${fail} failed, ${unknown} unknown, ${skipped} skipped · run ${plain(summary.runId)}`,
    ...problems.map((problem) => `- ${plain(problem)}`),
    ...unexplainedResults(summary).map((result) => openItem(result, summary)),
    ...(numbers.length === 0
      ? []
      : [['| scenario | what its fault did |', '|---|---|', ...numbers].join('\n')]),
  ].join('\n\n')}\n`
}

/** What is worse, new and flaky, and each outage over the nights. Empty without a trend. */
export function trendMarkdown(trend: Trend | undefined): string {
  if (!trend) return ''
  const rows = trend.subjects.flatMap((one) =>
    tellingSeries(one).map((series) => [
      plain(one.subject),
      plain(series.now.what),
      `${figureText(series.now)}${series.isWorse ? ` ${MARKS.fail}` : ''}`,
      usualText(series),
      sparkline(series),
    ]),
  )
  const head = ['scenario', 'what', 'this run', 'usually', 'the last runs']
  const table = [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`)
  return `\n${[
    `## ${trendHeading(trend)}`,
    ...trendSections(trend).flatMap(({ title, items }) => [
      `### ${title}`,
      items.map(({ of, text }) => `- ${plain(`${of.subject}: ${text}`)}`).join('\n'),
    ]),
    ...trend.notes.map((note) => plain(note)),
    ...(rows.length === 0 ? [] : [table.join('\n')]),
  ].join('\n\n')}\n`
}

function answerBlocks({ text, columns, rows, sections }: AnswerView): string[] {
  const table = [
    ['', ...columns],
    ['---', ...columns.map(() => '---')],
    ...rows.map(({ outcome, cells }) => [MARKS[outcome], ...cells.map((cell) => plain(cell))]),
  ].map((cells) => `| ${cells.join(' | ')} |`)
  return [
    plain(text, ANSWER_LIMIT),
    ...(rows.length === 0 ? [] : [table.join('\n')]),
    ...sections.flatMap(({ title, items }) => [`### ${title}`, ...items.flatMap(answerItem)]),
  ]
}

function answerItem({ text, fix, code }: AnswerItem): string[] {
  return [
    `- ${plain(text, ANSWER_LIMIT)}`,
    ...(fix === undefined ? [] : [`  **Fix:** ${plain(fix, ANSWER_LIMIT)}`]),
    // Indented, because a text could close a fence.
    ...(code === undefined ? [] : [cleanText(code).replaceAll(/^/gm, ' '.repeat(6))]),
  ]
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
export function plain(text: string, limit = REASON_LIMIT): string {
  return cutLine(text, limit)
    .replaceAll(/[\\`*_{}[\]<>|#&~]/g, String.raw`\$&`)
    .replace(/^[-+=]|(?<=^\d+)[.)](?= |$)/, String.raw`\$&`)
}
