import { join } from 'node:path'
import type { Evidence, ScenarioOutcome, ScenarioResult } from '../base/model/scenario.ts'
import { countOutcomes, type OutcomeCounts, type RunSummary } from '../base/model/summary.ts'
import {
  type AnswerItem,
  type AnswerSection,
  type AnswerView,
  answerViews,
  unexplainedResults,
} from './answer.ts'
import { closingViews } from './closing-views.ts'
import { openResults, outcomeOfRun, whenOf } from './explain.ts'
import { isUnfinished } from './missing-result.ts'
import { mapTable } from './map-table.ts'
import type { ReceiptsView } from './missed-receipts.ts'
import type { Opening } from './opening.ts'
import { triesText } from './parts.ts'
import { cleanLine, cleanText, cutLine, formatDuration, formatValue } from '../base/std/text.ts'
import { headroomSentences } from '../base/wording/headroom-text.ts'
import { headingAndNotes, labRemarks } from './heading.ts'
import { measuredFaults } from './measured-faults.ts'
import { furtherOpenings, type Overview, overviews } from './overview.ts'
import { FAULT_COLUMNS, type FaultTable, faultTable } from './fault-table.ts'
import { goalSentences, limitsLine } from './goals.ts'
import { colourOf, detailSections } from './details.ts'
import {
  aligner,
  type Colour,
  type LineStyle,
  markedLines,
  paint,
  tableLines,
} from './terminal-text.ts'

const MARKS: Record<ScenarioOutcome, readonly [string, Colour]> = {
  pass: ['✔', 'green'],
  fail: ['✘', 'red'],
  unknown: ['?', 'yellow'],
  skipped: ['-', 'dim'],
}
const EVIDENCE_MARKS: Record<Evidence['verdict'], readonly [string, Colour]> = {
  true: ['✔', 'green'],
  false: ['✘', 'red'],
  unknown: ['?', 'yellow'],
}
const MAX_EVIDENCE = 30
const MAX_FIELDS = 12
const MAX_TEXT = 2_000
const MAX_STACK_LINES = 8

/**
 * The lines of a finished scenario: its title and time, and its figures if it passed. The others get
 * their reason, and the end of the run explains them.
 */
export function resultLines(result: ScenarioResult, style: LineStyle): string[] {
  const [mark, colour] = MARKS[result.outcome]
  if (result.outcome === 'skipped') {
    const text = `${result.title} (skipped: ${result.reason ?? 'no reason was given'})`
    return markedLines(mark, text, style, { mark: colour, text: 'dim' })
  }
  const title = `${cutLine(result.title, MAX_TEXT)} (${formatDuration(result.durationMs)})`
  const lines = markedLines(mark, title, style, { mark: colour })
  if (result.outcome === 'pass') return [...lines, ...figureLines(result, style)]
  const reason = cutLine(result.reason ?? 'No reason was given.', MAX_TEXT)
  return [...lines, ...markedLines('', reason, style, { indent: 4, text: colour })]
}

/** A scenario's details, the effects of its faults, and the numbers of its charts. */
function figureLines(result: ScenarioResult, style: LineStyle): string[] {
  const lines = detailLines(result, style)
  const goals = goalSentences(result).flatMap((text) => markedLines('', text, style, { indent: 4 }))
  if (result.zoneTest && !style.verbose) {
    const searches = measuredFaults(result).flatMap(({ headroom }) => headroomSentences(headroom))
    const told = searches.flatMap((text) => markedLines('', text, style, { indent: 4 }))
    return [...lines, ...told, ...goals]
  }
  for (const table of (result.numbers ?? []).map(faultTable))
    lines.push(...faultLines(table, style))
  lines.push(...goals)
  const limits = limitsLine(result)
  if (limits !== undefined) {
    lines.push(...markedLines('', limits, style, { indent: 4, text: 'dim' }))
  }
  for (const { chart } of result.evidence) {
    for (const { label, text } of chart?.bars ?? []) {
      lines.push(...markedLines('', `${label}: ${text}`, style, { indent: 4, text: 'dim' }))
    }
  }
  return lines
}

/** They are not wrapped, because code and diffs must keep their lines. */
function detailLines(result: ScenarioResult, style: LineStyle): string[] {
  return detailSections(result).flatMap(({ part, title, text }) => {
    const lines = cleanText(text)
      .split('\n')
      .map((line) => {
        const colour = colourOf(part, line)
        return `      ${colour ? paint(line, colour, style) : line}`
      })
    return [`    ${paint(`${title}:`, 'bold', style)}`].concat(lines)
  })
}

function faultLines({ title, rows, notes }: FaultTable, style: LineStyle): string[] {
  return [
    ...markedLines('', title, style, { indent: 4 }),
    ...tableLines({ columns: FAULT_COLUMNS, rows }, 6, style),
    ...notes.flatMap((note) => markedLines('', note, style, { indent: 6, text: 'dim' })),
  ]
}

/** All about a failed or unknown scenario, in the order of every report. */
function openingLines(
  { result, headline, more, receipts, figures, ...next }: Opening,
  reportDir: string,
  style: LineStyle,
): string[] {
  const [mark, colour] = MARKS[result.outcome]
  const text = `${result.id}: ${(headline || result.title).slice(0, MAX_TEXT)}`
  return [
    ...markedLines(mark, text, style, { indent: 2, mark: colour, text: colour }),
    ...(more === '' ? [] : markedLines('', more.slice(0, MAX_TEXT), style, { indent: 4 })),
    ...receiptsLines(receipts, reportDir, style),
    ...apart(tableLines(figures, 4, style)),
    ...nextSteps(next, 4, style),
    ...apart([...checkLines(result, style), ...figureLines(result, style)]),
  ]
}

function receiptsLines(
  view: ReceiptsView | undefined,
  reportDir: string,
  style: LineStyle,
): string[] {
  if (!view) return []
  return apart([
    ...markedLines('', `${view.title}:`, style, { indent: 4, text: 'bold' }),
    ...tableLines(view, 4, style),
    // Not wrapped: a path that is broken can't be opened.
    ...(view.file === undefined
      ? []
      : [`    all of them: ${cleanLine(join(reportDir, view.file))}`]),
  ])
}

/** The advice, the command to paste, and the map of the zones. */
function nextSteps(
  { advice = [], repeat, fault }: Partial<Pick<Opening, 'advice' | 'repeat' | 'fault'>>,
  indent: number,
  style: LineStyle,
): string[] {
  return [
    ...apart([
      ...advice.flatMap((line) => markedLines('→', line, style, { indent, mark: 'cyan' })),
      ...repeatLines(repeat, indent, style),
    ]),
    ...apart(fault?.map ? tableLines(mapTable(fault.map), 4, style) : []),
  ]
}

/** Not wrapped: a command that is broken can't be pasted. */
function repeatLines(repeat: string | undefined, indent: number, style: LineStyle): string[] {
  if (repeat === undefined) return []
  return [`${' '.repeat(indent)}${paint('To repeat it:', 'bold', style)} ${cleanLine(repeat)}`]
}

/** Puts an empty line before these lines, if there are any. */
function apart(lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ['', ...lines]
}

/** A scenario's checks, without the sentence that is its reason. */
function checkLines(result: ScenarioResult, style: LineStyle): string[] {
  const { reason, evidence, stack } = result
  const lines: string[] = []
  for (const one of evidence.slice(0, MAX_EVIDENCE)) {
    const isReason = one.summary === reason
    // The table of receipts says better what the data would.
    if (isReason && (!one.data || one.measures || result.missedReceipts || one.verdict !== 'false'))
      continue
    const isRepeated = evidence.filter(({ check }) => check === one.check).length > 1
    lines.push(
      ...evidenceLines(
        isReason ? { ...one, summary: '' } : one,
        isRepeated ? whenOf(result, one) : undefined,
        style,
      ),
    )
  }
  const left = evidence.length - MAX_EVIDENCE
  if (left > 0) lines.push(`    … ${left} more in the report`)
  // For a failed check the stack says little. For an error of the harness it shows the place.
  if (result.foreign && stack !== undefined) {
    for (const line of stack.split('\n').slice(1, 1 + MAX_STACK_LINES)) {
      lines.push(...markedLines('', line.trim(), style, { indent: 6, text: 'dim' }))
    }
  }
  return lines
}

/** @param when distinguishes checks that were made several times */
function evidenceLines(evidence: Evidence, when: string | undefined, style: LineStyle): string[] {
  const [mark, colour] = EVIDENCE_MARKS[evidence.verdict]
  const good = evidence.verdict === 'true'
  const text = `${evidence.check}${when === undefined ? '' : ` ${when}`}: ${evidence.summary.slice(0, MAX_TEXT)}`
  const look = good
    ? { indent: 4, mark: colour, text: 'dim' as const }
    : { indent: 4, mark: colour }
  const lines = markedLines(mark, text, style, look)
  if (evidence.verdict !== 'false') return lines
  // The report has the data behind the measures, which is long.
  const data = evidence.measures?.some(({ holds }) => holds === false) ? {} : (evidence.data ?? {})
  for (const [name, value] of Object.entries(data).slice(0, MAX_FIELDS)) {
    const field = `${name}: ${formatValue(value, 300)}`
    lines.push(...markedLines('', field, style, { indent: 8, text: 'dim' }))
  }
  return lines
}

/**
 * The end of a run: problems outside of scenarios, the verdict, the six answers, what stands behind
 * them, the remarks about the lab, the report's path, and the counts as the last line.
 */
export function summaryLines(summary: RunSummary, reportDir: string, style: LineStyle): string[] {
  const lines: string[] = []
  const group = (title: string, sentences: readonly string[]): void => {
    if (sentences.length === 0) return
    lines.push(paint(title, 'bold', style))
    for (const sentence of sentences) {
      lines.push(...markedLines('✘', sentence, style, { indent: 2, mark: 'red' }))
    }
  }
  group('Not undone:', summary.undoErrors)
  group('Not as before:', summary.leaks)
  group('Errors of zonefall itself:', summary.harnessErrors)
  const tries = triesText(summary)
  if (tries.length > 0) lines.push(paint('Tried more than once:', 'bold', style))
  for (const text of tries)
    lines.push(...markedLines('!', text, style, { indent: 2, mark: 'yellow' }))
  const open = unexplainedResults(summary)
  const isOwn = (id: string): boolean =>
    summary.parts?.some((part) => part.runId === summary.runId && part.scenarios.includes(id)) ??
    true
  if (summary.interruptedBy && open.some((result) => isUnfinished(result) && isOwn(result.id))) {
    const hasTrials = summary.results.some(({ zoneTest }) => zoneTest)
    const caveat = hasTrials ? 'An unfinished test of each zone starts over. ' : ''
    const text = `${caveat}To run the rest, repeat the command with --resume ${summary.runId}`
    lines.push(...markedLines('→', text, style, { mark: 'cyan' }))
  }
  if (lines.length > 0) lines.push('')
  const [mark, colour] = MARKS[outcomeOfRun(summary)]
  const how = summary.interruptedBy === undefined ? '' : ` (${summary.interruptedBy})`
  const { heading, notes } = headingAndNotes(summary)
  const verdict = `${heading}${how} (${formatDuration(summary.durationMs)})`
  lines.push(...markedLines(mark, verdict, style, { mark: colour, text: 'bold' }))
  for (const note of notes) lines.push(...markedLines('', note, style, { indent: 2 }))
  const blocks = [
    ...overviews(summary).map((overview) => overviewLines(overview, style)),
    ...answerViews(summary).map((view) => answerLines(view, reportDir, style)),
    ...openBlocks(summary, reportDir, style),
    ...closingViews(summary).map((view) => answerLines(view, reportDir, style)),
    labRemarks(summary).flatMap((text) => markedLines('', text, style, { indent: 2, text: 'dim' })),
  ].flatMap((block) => apart(block[0] === '' ? block.slice(1) : block))
  if (blocks.length > 0) lines.push(...blocks, '')
  // Not wrapped: a path that is broken can't be opened.
  lines.push(`  report: ${cleanLine(join(reportDir, 'report.html'))}`)
  lines.push(countsLine(countOutcomes(summary.results)))
  return lines
}

function overviewLines({ title, answers, repeat }: Overview, style: LineStyle): string[] {
  return [
    ...(title === undefined ? [] : markedLines('', title, style, { text: 'bold' })),
    ...answers.flatMap(({ question, lines }, at) => [
      ...markedLines('', question, style, { indent: 2, text: 'bold' }),
      ...lines.flatMap(({ mark, text, ...item }) => {
        const isAdvice = at === answers.length - 1 && item.fix === undefined
        const [sign, colour] = mark ? MARKS[mark] : isAdvice ? (['→', 'cyan'] as const) : [' ']
        const look = { indent: 2, ...(colour && { mark: colour }) }
        return [
          ...markedLines(sign, text.slice(0, MAX_TEXT), style, look),
          ...fixLines(item, style),
        ]
      }),
    ]),
    ...repeatLines(repeat, 4, style),
  ]
}

/** The failed and unknown scenarios, and the figures of the trials that an answer explains. */
function openBlocks(summary: RunSummary, reportDir: string, style: LineStyle): string[][] {
  const open = unexplainedResults(summary)
  const openings = furtherOpenings(summary).map((opening, at) => [
    ...(at === 0 ? [paint('Failed or unknown:', 'bold', style)] : []),
    ...openingLines(opening, reportDir, style),
  ])
  const trials = openResults(summary.results)
    .filter((result) => !open.includes(result))
    .map((result) => {
      // The overview has a trial's goals and its headroom.
      const told = style.verbose
        ? [...checkLines(result, style), ...figureLines(result, style)]
        : result.zoneTest
          ? detailLines(result, style)
          : figureLines(result, style)
      return told.length === 0 ? [] : [paint(`${cleanLine(result.id)}:`, 'bold', style), ...told]
    })
  return [...openings, ...trials]
}

function fixLines({ fix, code }: Omit<AnswerItem, 'text'>, style: LineStyle): string[] {
  return [
    ...(fix ? markedLines('→', fix, style, { indent: 4, mark: 'cyan' }) : []),
    ...(code ? cleanText(code).split('\n') : []).map((line) => `        ${line}`),
  ]
}

function answerLines(view: AnswerView, reportDir: string, style: LineStyle): string[] {
  const { text, columns, rows, receipts = [], findings, background } = view
  const lines = text === '' ? [] : markedLines('', text, style, { indent: 2 })
  const aligned = aligner(
    columns,
    rows.map(({ cells }) => cells),
  )
  if (rows.length > 0) lines.push('', `    ${paint(aligned(columns), 'dim', style)}`)
  for (const { outcome, cells } of rows) {
    lines.push(`  ${paint(...MARKS[outcome], style)} ${aligned(cells)}`)
  }
  return [
    ...lines,
    ...receipts.flatMap((one) => receiptsLines(one, reportDir, style)),
    ...nextSteps(view, 2, style),
    ...sectionLines([...findings, ...background], style),
  ]
}

function sectionLines(sections: readonly AnswerSection[], style: LineStyle): string[] {
  const lines: string[] = []
  for (const { title, items } of sections) {
    lines.push('', `  ${paint(`${title}:`, 'bold', style)}`)
    for (const { text, ...item } of items) {
      lines.push(...markedLines('-', text, style, { indent: 2 }))
      if (!(item.code && item.isLesser) || style.verbose) lines.push(...fixLines(item, style))
    }
    if (!style.verbose && items.some(({ code, isLesser }) => code && isLesser)) {
      lines.push(`    ${paint('The report and --verbose have all fixes.', 'dim', style)}`)
    }
  }
  return lines
}

/** The last line of every run; programs read it, so it has no colours. */
function countsLine(counts: OutcomeCounts): string {
  const { pass, fail, unknown, skipped } = counts
  return `${pass} passed, ${fail} failed, ${unknown} unknown, ${skipped} skipped`
}
