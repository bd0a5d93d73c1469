import { countOutcomes, type RunSummary } from '../base/model/summary.ts'
import {
  type AnswerItem,
  type AnswerSection,
  type AnswerView,
  answerViews,
  backgroundText,
} from './answer.ts'
import { closingViews } from './closing-views.ts'
import { outcomeOfRun, worstFirst } from './explain.ts'
import { numbersLine } from './fault-numbers.ts'
import { figureText } from './history/figure.ts'
import {
  sparkline,
  tellingSeries,
  trendHeading,
  trendSections,
  usualText,
} from './history/trend-text.ts'
import type { Trend } from './history/trend.ts'
import { mapTable } from './map-table.ts'
import type { ReceiptsView } from './missed-receipts.ts'
import type { Opening, Table } from './opening.ts'
import { triesText } from './parts.ts'
import { cleanText, cutLine } from '../base/std/text.ts'
import { headingAndNotes, labRemarks } from './heading.ts'
import { furtherOpenings, type Overview, overviews } from './overview.ts'

const REASON_LIMIT = 400
const ANSWER_LIMIT = 2_000
const MARKS = { pass: '✅', fail: '❌', unknown: '❓', skipped: '➖' } as const

/**
 * A summary of the run in GitHub's Markdown: the verdict, the six answers, the scenarios that did not pass with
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
    faults.map((fault) => `| ${plain(id)} | ${plain(numbersLine(fault), ANSWER_LIMIT)} |`),
  )
  const { heading, notes } = headingAndNotes(summary)
  return `${[
    `## ${MARKS[outcomeOfRun(summary)]} ${plain(heading)}`,
    ...notes.map((note) => plain(note)),
    ...problems.map((problem) => `- ${plain(problem)}`),
    ...overviews(summary).flatMap(overviewBlocks),
    ...answerViews(summary).flatMap(answerBlocks),
    ...furtherOpenings(summary).flatMap(openingBlocks),
    ...closingViews(summary).flatMap(answerBlocks),
    `${pass} passed, ${fail} failed, ${unknown} unknown, ${skipped} skipped · run ${plain(summary.runId)}`,
    ...(numbers.length === 0
      ? []
      : [['| scenario | what its fault did |', '|---|---|', ...numbers].join('\n')]),
    ...labRemarks(summary).map((remark) => plain(remark, ANSWER_LIMIT)),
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

function overviewBlocks({ title, answers, repeat }: Overview): string[] {
  return [
    ...(title === undefined ? [] : [`### ${plain(title, ANSWER_LIMIT)}`]),
    ...answers.flatMap(({ question, lines }) => [
      `**${question}**`,
      ...lines.flatMap(({ mark, ...item }) =>
        answerItem(mark ? { ...item, text: `${MARKS[mark]} ${item.text}` } : item),
      ),
    ]),
    ...nextSteps({ repeat }),
  ]
}

function answerBlocks(view: AnswerView): string[] {
  const { text, columns, rows, receipts = [], findings, background } = view
  return [
    ...(text === '' ? [] : [plain(text, ANSWER_LIMIT)]),
    ...tableBlocks({
      columns: ['', ...columns],
      rows: rows.map(({ outcome, cells }) => [MARKS[outcome], ...cells]),
    }),
    ...receipts.flatMap(receiptsBlocks),
    ...nextSteps(view),
    ...findings.flatMap(sectionBlocks),
    ...(background.length === 0
      ? []
      : [
          `<details><summary>${backgroundText(view)}</summary>`,
          ...background.flatMap(sectionBlocks),
          '</details>',
        ]),
  ]
}

function sectionBlocks({ title, items }: AnswerSection): string[] {
  return [`### ${title}`, ...items.flatMap(answerItem)]
}

function answerItem({ text, fix, code }: AnswerItem): string[] {
  return [
    `- ${plain(text, ANSWER_LIMIT)}`,
    ...(fix === undefined ? [] : [`  **Fix:** ${plain(fix, ANSWER_LIMIT)}`]),
    ...(code === undefined ? [] : [codeBlock(code, 6)]),
  ]
}

function openingBlocks({ result, headline, more, receipts, figures, ...next }: Opening): string[] {
  const { outcome, id, title } = result
  return [
    `### ${MARKS[outcome]} ${plain(id)}`,
    plain(title),
    ...(headline ? [`**${plain(headline, ANSWER_LIMIT)}**${more && ` ${plain(more)}`}`] : []),
    ...receiptsBlocks(receipts),
    ...tableBlocks(figures),
    ...nextSteps(next),
  ]
}

function receiptsBlocks(view: ReceiptsView | undefined): string[] {
  if (!view) return []
  const { title, columns, rows, file } = view
  return [
    `${plain(title)}:`,
    ...tableBlocks({ columns: columns.map((name) => plain(name)), rows }),
    ...(file === undefined ? [] : [`All of them are in ${plain(file)}, beside the report.`]),
  ]
}

/** The advice, the command to paste, and the map of the zones. */
function nextSteps({
  advice = [],
  repeat,
  fault,
}: Partial<Pick<Opening, 'advice' | 'repeat' | 'fault'>>): string[] {
  return [
    ...advice.map((line) => `→ ${plain(line)}`),
    ...(repeat === undefined ? [] : ['To repeat it:', codeBlock(repeat, 4)]),
    ...(fault?.map ? tableBlocks(mapTable(fault.map)) : []),
  ]
}

function tableBlocks({ columns, rows }: Table): string[] {
  const lines = [
    columns,
    columns.map(() => '---'),
    ...rows.map((cells) => cells.map((cell) => plain(cell))),
  ]
  return rows.length === 0 ? [] : [lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n')]
}

/** Indented, because a text could close a fence. */
function codeBlock(code: string, indent: number): string {
  return cleanText(code).replaceAll(/^/gm, ' '.repeat(indent))
}

/** Escapes a text, so that Markdown and HTML show it as it is. */
export function plain(text: string, limit = REASON_LIMIT): string {
  return cutLine(text, limit)
    .replaceAll(/[\\`*_{}[\]<>|#&~]/g, String.raw`\$&`)
    .replace(/^[-+=]|(?<=^\d+)[.)](?= |$)/, String.raw`\$&`)
}
