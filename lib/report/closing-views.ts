import { HOLD_EVIDENCE, type ScenarioResult } from '../base/model/scenario.ts'
import type { RunSummary } from '../base/model/summary.ts'
import { formatDuration } from '../base/std/text.ts'
import { DOWNTIME_COLUMNS, downtimeText } from '../base/wording/outage-text.ts'
import { type AnswerView, namedReceipts } from './answer.ts'
import { staleItems } from './stale-reads.ts'
import { faultSummary, type FaultSummaryRow } from './fault-summary.ts'
import { recoverySentences } from './recovery-text.ts'
import { withCustomNames } from '../base/model/custom-fault.ts'
import { returnSentences } from '../base/wording/catch-up-text.ts'
import { setupOfId } from '../base/model/run-time.ts'
import { dataSentences } from './data-sentences.ts'
import { loadSentences } from './carried-load.ts'
import { firstFew } from '../base/std/list-of.ts'

/** A longer table would push the failures out of the terminal. `report.json` has all rows. */
const MOST_ROWS = 12

/** The table of the faults that are in no answer, unless it is too long, and what they left untested. */
export function closingViews(summary: RunSummary): AnswerView[] {
  const rows = faultSummary(summary.results)
  const isShown = rows.length > 0 && rows.length <= MOST_ROWS
  const untested = [
    { title: 'Load', items: itemsOf(summary.results, (result) => statedLoadIn(result, summary)) },
    {
      title: 'Data',
      items: itemsOf(summary.results, (result) =>
        isAnswered(result, summary) ? [] : dataSentences(result),
      ),
    },
    {
      title: 'Catching up',
      items: itemsOf(summary.results, (result) =>
        isAnswered(result, summary)
          ? []
          : (result.numbers ?? []).flatMap(({ catchUp }) => returnSentences(catchUp)),
      ),
    },
    { title: 'Stale reads', items: staleItems(summary.results) },
    {
      title: 'Faults that --hold has not prolonged',
      items: itemsOf(summary.results, ({ evidence }) =>
        evidence.flatMap((one) => (one.check === HOLD_EVIDENCE ? one.summary : [])),
      ),
    },
    {
      title: 'High risks that these passes have not tested',
      items: itemsOf(summary.results, ({ untestedRisks = [] }) =>
        untestedRisks.map(({ id, reason }) => `${reason} (${id})`),
      ),
    },
  ]
  const view = faultsView(rows)
  const findings = [...(isShown ? view.findings : []), ...untested].filter(
    ({ items }) => items.length > 0,
  )
  const receipts = namedReceipts(
    summary.results.filter(({ outcome, zoneTest }) => outcome === 'pass' && !zoneTest),
    summary,
  )
  if (!isShown && findings.length + receipts.length === 0) return []
  const text = rows.length === 0 ? '' : view.text
  return [{ ...view, text, findings, receipts, ...(!isShown && { rows: [] }) }]
}

/** An answer tells the load and the data of its own trials. */
function isAnswered({ id, zoneTest }: ScenarioResult, { zoneLoss = [] }: RunSummary): boolean {
  return (
    zoneTest !== undefined &&
    zoneLoss.some(({ headline, setup = setupOfId(id) }) => headline && setup === setupOfId(id))
  )
}

function statedLoadIn(result: ScenarioResult, summary: RunSummary): string[] {
  const { numbers = [] } = isAnswered(result, summary) ? {} : result
  return numbers.flatMap(({ load }) =>
    (load?.statedRate ?? load?.servers ?? load?.sharesCores) ? loadSentences(load) : [],
  )
}

/** Each text once, after the scenarios that have it. */
function itemsOf(
  results: readonly ScenarioResult[],
  textsOf: (result: ScenarioResult) => readonly string[],
): { text: string }[] {
  const all = results.flatMap((result) =>
    [...new Set(textsOf(result))].map((text) => ({ scenario: result.id, text })),
  )
  return [...Map.groupBy(all, ({ text }) => text)].map(([text, same]) => ({
    text: `${firstFew(
      same.map(({ scenario }) => scenario),
      3,
    )}: ${text}`,
  }))
}

function faultsView(rows: readonly FaultSummaryRow[]): AnswerView {
  const isAmbiguous = new Set(rows.map((row) => nameOf(row))).size < rows.length
  const skipped = rows.flatMap((row) =>
    row.skippedBecause === undefined ? [] : { text: `${row.scenario} ${row.skippedBecause}` },
  )
  const waits = rows.flatMap((row) =>
    recoverySentences(row.recovery).map((sentence) => ({
      text: `${isAmbiguous ? row.scenario : nameOf(row)}: ${sentence}`,
    })),
  )
  return {
    text: countText(rows),
    passWord: 'passed',
    columns: [
      ...(isAmbiguous ? ['scenario'] : []),
      'fault',
      'zone',
      'lasted',
      'writes lost',
      ...DOWNTIME_COLUMNS,
      'pods back after',
    ],
    rows: rows.map((row) => ({
      outcome: row.outcome,
      cells: [...(isAmbiguous ? [row.scenario] : []), nameOf(row), ...figuresOf(row)],
    })),
    findings: [
      { title: 'Until the pods were back', items: waits },
      { title: 'Skipped', items: skipped },
    ],
    fault: undefined,
    background: [],
  }
}

function nameOf({ faults, customNames }: FaultSummaryRow): string {
  return withCustomNames(faults, customNames).join(', ')
}

function countText(rows: readonly FaultSummaryRow[]): string {
  const { length } = rows.filter(({ isInjected }) => isInjected)
  const faults = `${rows.length} ${rows.length === 1 ? 'fault' : 'faults'}`
  const whose = rows.some(({ hadClients }) => hadClients)
    ? ' Downtime is that of the clients in the spared zones.'
    : ''
  return `The run injected ${length === rows.length ? faults : `${length} of ${faults}`}.${whose}`
}

function figuresOf(row: FaultSummaryRow): string[] {
  const { zones, lastedMs, writes, writeDowntime, readDowntime, wholeAfterMs } = row
  if (!row.isInjected)
    return [row.outcome === 'skipped' ? 'skipped' : 'not injected', '-', '-', '-', '-', '-']
  const missing = row.hadClients ? 'not measured' : 'no clients'
  return [
    zones.join(', ') || '-',
    lastedMs === undefined ? '-' : formatDuration(lastedMs),
    writes
      ? `${writes.lost.toLocaleString('en-US')} of ${writes.acknowledged.toLocaleString('en-US')}`
      : missing,
    ...[writeDowntime, readDowntime].map((one) => (one ? downtimeText(one) : missing)),
    wholeAfterMs === undefined ? 'not seen' : formatDuration(wholeAfterMs),
  ]
}
