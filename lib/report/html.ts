import type { Evidence, Measure, ScenarioOutcome, ScenarioResult } from '../base/model/scenario.ts'
import { countOutcomes, type RunSummary } from '../base/model/summary.ts'
import { concerns, PROGRESS, type TimelineEvent } from '../base/model/timeline.ts'
import { ROLES } from '../base/model/zone-map.ts'
import { answerViews } from './answer.ts'
import { closingViews } from './closing-views.ts'
import { measuresOf, outcomeOfRun, whenOf, worstFirst } from './explain.ts'
import { answerMarkup } from './html-answer.ts'
import { files, targetFacts } from './html-appendix.ts'
import { barChart } from './html-bars.ts'
import type { SubjectTrend, Trend } from './history/trend.ts'
import { indexControls, indexRow, SCRIPT, SCRIPT_HASH, WORDS } from './html-index.ts'
import { seriesTable, trendMarkup } from './html-trend.ts'
import { dataTables } from './html-data.ts'
import { numbersMarkup } from './html-numbers.ts'
import { anchorOf, measuresTable, openScenarios } from './html-open.ts'
import { STYLE } from './html-style.ts'
import { MARKS, timelineChart } from './html-timeline.ts'
import { html, Markup } from './markup.ts'
import { otherRunOf, triesText } from './parts.ts'
import { pairSpans, type Span } from './spans.ts'
import { slug } from '../base/std/ids.ts'
import { boundText, formatDuration } from '../base/std/text.ts'
import { headingAndNotes, labRemarks } from './heading.ts'
import { overviewMarkup } from './html-overview.ts'
import { furtherOpenings, overviews } from './overview.ts'
import { detailsMarkup } from './html-details.ts'

const OUTCOMES: readonly ScenarioOutcome[] = ['pass', 'fail', 'unknown', 'skipped']
const TEXT_LIMIT = 16 * 1024
const MAX_INSTANTS_OF_RUN = 200

/**
 * The run as one page that needs no other file: no font and no request (its content policy forbids
 * them). Only its search needs JavaScript. The input must not contain secrets.
 */
export function toHtml(
  summary: RunSummary,
  events: readonly TimelineEvent[],
  trend?: Trend,
): string {
  const spans = pairSpans(events)
  const instants = events.filter(
    ({ kind }) => !/\.(begin|end)$/.test(kind) && kind !== PROGRESS && kind !== ROLES,
  )
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta
          http-equiv="Content-Security-Policy"
          content="default-src 'none'; style-src 'unsafe-inline'; script-src '${SCRIPT_HASH}'"
        />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>${overall(summary)} · zonefall ${summary.runId}</title>
        <style>
          ${new Markup(STYLE)}
        </style>
      </head>
      <body>
        ${header(summary)} ${problems(summary)} ${opening(summary)} ${runFacts(summary)}
        ${trendMarkup(trend)}
        <main>
          <h2>Scenarios</h2>
          ${indexControls(summary.results, trend)}
          ${summary.results.length === 0 ? html`<p class="soft">No scenario ran.</p>` : undefined}
          ${worstFirst(summary.results).map((result) => {
            const own = trend?.subjects.find(({ ids }) => ids.includes(result.id))
            return indexRow(result, own, scenarioCard(result, summary, spans, instants, own))
          })}
          <p class="soft key">
            In timelines: <b class="step"></b> a step, <b class="wait"></b> a wait,
            <b class="instant"></b> something that happened, <b class="late"></b> what took too long
            or failed.
          </p>
        </main>
        ${parts(summary)} ${runTimeline(summary, spans, instants)} ${targetFacts(summary)}
        ${files(summary)} ${SCRIPT}
      </body>
    </html> `.text
}

/** One word for the whole run, for the title and below the answer. */
function overall(summary: RunSummary): string {
  const words: Record<RunSummary['exitCode'], string> = {
    0: 'pass',
    1: 'fail',
    2: 'unknown',
    3: 'refused',
    4: 'not undone',
    5: 'zonefall failed',
    129: 'interrupted',
    130: 'interrupted',
    143: 'interrupted',
  }
  return words[summary.exitCode]
}

function header(summary: RunSummary): Markup {
  const { heading, notes } = headingAndNotes(summary)
  return html`<header>
    <h1>${heading}</h1>
    ${notes.map((note) => html`<p>${note}</p>`)}
    ${summary.sabotage === undefined ? undefined : html`<p>It ran with the planted defect ${summary.sabotage}.</p>`}
  </header>`
}

/** The six answers, what stands behind them, and the remarks about the lab. */
function opening(summary: RunSummary): Markup {
  const all = overviews(summary)
  const drawn = all.map(({ fault }) => fault)
  return html`${all.map(overviewMarkup)} ${answerViews(summary).map(answerMarkup)}
  ${openScenarios(furtherOpenings(summary), drawn)} ${closingViews(summary).map(answerMarkup)}
  ${labRemarks(summary).map((remark) => html`<p class="soft">${remark}</p>`)}`
}

/** The facts of the run, and the numbers of its results. */
function runFacts(summary: RunSummary): Markup {
  const counts = countOutcomes(summary.results)
  const { target } = summary
  return html`<section class="facts">
    <p class="soft">
      <span class="word ${outcomeOfRun(summary)}">${overall(summary)}</span> ·
      ${summary.startedAt.replace('T', ' ').replace(/\.\d+Z$/, ' UTC')} ·
      ${formatDuration(summary.durationMs)} · target ${target.kind} (${target.context}) · Kubernetes
      ${target.kubernetesVersion} · tier ${summary.tier} · seed ${summary.seed} · run
      ${summary.runId}
    </p>
    <div class="counts">
      ${OUTCOMES.map(
        (outcome) =>
          html`<div class="${counts[outcome] === 0 ? 'none' : ''}">
            <b>${counts[outcome]}</b><span class="word ${outcome}">${WORDS[outcome]}</span>
          </div>`,
      )}
    </div>
  </section>`
}

function problems(summary: RunSummary): Markup | undefined {
  const groups: readonly (readonly [string, readonly string[]])[] = [
    ['Not undone', summary.undoErrors],
    ['Not as before', summary.leaks],
    ['Errors of zonefall itself', summary.harnessErrors],
    [
      'Interrupted',
      summary.interruptedBy === undefined ? [] : [`The run was ended by ${summary.interruptedBy}.`],
    ],
  ]
  const told = groups.filter(([, sentences]) => sentences.length > 0)
  if (told.length === 0) return undefined
  return html`<section class="card fail">
    ${told.map(
      ([title, sentences]) =>
        html`<h4>${title}</h4>
          <ul>
            ${sentences.map((sentence) => html`<li>${boundText(sentence, TEXT_LIMIT)}</li>`)}
          </ul>`,
    )}
  </section>`
}

/** The runs of a resumed or merged report, and the scenarios that began in several of them. */
function parts(summary: RunSummary): Markup | undefined {
  if (!summary.parts) return undefined
  return html`<section>
    <h2>Runs in this report</h2>
    <ul>
      ${summary.parts.map(({ runId, durationMs }) => html`<li>${linkToRun(runId)} · ${formatDuration(durationMs)}</li>`)}
    </ul>
    ${tries(summary)}
  </section>`
}

function tries(summary: RunSummary, id?: string): Markup {
  return html`${triesText(summary, id).map((text) => reason(undefined, text))}`
}

function linkToRun(runId: string, anchor = ''): Markup {
  return html`<a href="../${encodeURIComponent(runId)}/report.html#${anchor}">run ${runId}</a>`
}

function scenarioCard(
  result: ScenarioResult,
  summary: RunSummary,
  spans: readonly Span[],
  instants: readonly TimelineEvent[],
  trend: SubjectTrend | undefined,
): Markup {
  const from = otherRunOf(summary, result.id)
  const chart = from
    ? undefined
    : timelineChart(
        spans.filter((span) => span.scenario === result.id && span.kind !== 'scenario'),
        instants.filter((event) => event.scenario === result.id || isDuring(event, result)),
        [result.startedAtMs, result.startedAtMs + result.durationMs],
        result,
      )
  const isTold =
    result.outcome === 'pass' || result.evidence.some((one) => one.summary === result.reason)
  const why = isTold ? undefined : result.reason
  const took = result.outcome === 'skipped' ? [] : [formatDuration(result.durationMs)]
  const facts = [result.id, ...took, result.tags.join(', ')].join(' · ')
  return html`<article id="${anchorOf(result)}">
    <p class="soft">
      ${facts}${from && html` · timeline in ${linkToRun(from.runId, anchorOf(result))}`}
    </p>
    ${tries(summary, result.id)} ${why === undefined ? undefined : reason(result.errorClass, why)}
    ${detailsMarkup(result)} ${seriesTable(trend)} ${numbersMarkup(result.numbers ?? [])}
    ${historyLinks(result, summary)} ${measured(measuresOf(result))}
    ${result.evidence.length === 0 ? undefined : evidenceLists(result)}
    ${
      chart === undefined
        ? undefined
        : html`<details ${new Markup(result.outcome === 'pass' ? '' : 'open')}>
            <summary>Timeline</summary>
            ${chart}
          </details>`
    }
    ${
      result.stack === undefined
        ? undefined
        : html`<details>
            <summary>Stack</summary>
            <pre>${boundText(result.stack, TEXT_LIMIT)}</pre>
          </details>`
    }
  </article>`
}

/** Links to the operations of each zone's clients. */
function historyLinks(
  { id }: ScenarioResult,
  { historyFiles = [] }: RunSummary,
): Markup | undefined {
  const folder = `history/${slug(id)}/`
  const links = historyFiles
    .filter((file) => file.startsWith(folder) && file.endsWith('.ndjson'))
    .map(
      (file) =>
        html` <a href="${encodeURI(`./${file}`)}"
          >${file.slice(folder.length, -'.ndjson'.length)}</a
        >`,
    )
  return links.length === 0 ? undefined : html`<p class="soft">The clients' operations:${links}</p>`
}

function reason(errorClass: string | undefined, text: string): Markup {
  const name = errorClass === undefined ? '' : `${errorClass}: `
  return html`<p class="reason">${name}${boundText(text, TEXT_LIMIT)}</p>`
}

function measured(measures: readonly Measure[]): Markup | undefined {
  return measures.length === 0
    ? undefined
    : html`<h4>Measured</h4>
        ${measuresTable(measures)}`
}

/** A list of checks for each time: before, during and after the fault. */
function evidenceLists(result: ScenarioResult): Markup {
  const groups = Map.groupBy(result.evidence, (one) => whenOf(result, one) ?? '')
  return html`${[...groups].map(
    ([when, evidence]) =>
      html`<h4>${when === '' ? 'Checks' : `Checked ${when}`}</h4>
        ${evidenceList(evidence)}`,
  )}`
}

function evidenceList(evidence: readonly Evidence[]): Markup {
  return html`<ul class="evidence">
    ${evidence.map(
      (one) =>
        html`<li class="${one.verdict}">
          <span class="mark">${MARKS[one.verdict]}</span>
          <div>
            <div>${one.check}: ${boundText(one.summary, TEXT_LIMIT)}</div>
            ${one.chart === undefined ? undefined : barChart(one.chart)}
            ${dataTables(one.data, isTelling(one))}
          </div>
        </li>`,
    )}
  </ul>`
}

/** Whether the page shows the data of a check at once. Measured values are in the table above. */
function isTelling({ verdict, chart, measures = [] }: Evidence): boolean {
  return (verdict !== 'true' && measures.length === 0) || chart !== undefined
}

/**
 * Whether an event of the cluster happened during a scenario. The supervisor sees such events and
 * doesn't know the scenario, so only the time can tell.
 */
function isDuring(event: TimelineEvent, result: ScenarioResult): boolean {
  const { startedAtMs, durationMs } = result
  return (
    event.source === 'kubernetes' &&
    event.atMs >= startedAtMs &&
    event.atMs <= startedAtMs + durationMs &&
    concerns(event, result.id)
  )
}

/**
 * The events that belong to no scenario: bring-up, tear-down, and the scenarios themselves as bars.
 */
function runTimeline(
  summary: RunSummary,
  spans: readonly Span[],
  instants: readonly TimelineEvent[],
): Markup | undefined {
  const known = new Set(summary.results.map((result) => result.id))
  const ofRun = (scenario?: string): boolean => scenario === undefined || !known.has(scenario)
  const scenarios: Span[] = summary.results
    .filter((result) => result.durationMs > 0 && !otherRunOf(summary, result.id))
    .map((result) => ({
      kind: 'step',
      text: result.title,
      source: 'scenario',
      beginMs: result.startedAtMs,
      endMs: result.startedAtMs + result.durationMs,
      closed: true,
    }))
  const chart = timelineChart(
    [...spans.filter((span) => ofRun(span.scenario)), ...scenarios],
    instants
      .filter((event) => event.source !== 'kubernetes' && ofRun(event.scenario))
      .slice(0, MAX_INSTANTS_OF_RUN),
    [0, (summary.parts?.find(({ runId }) => runId === summary.runId) ?? summary).durationMs],
  )
  return chart === undefined
    ? undefined
    : html`<section>
        <h2>The whole run</h2>
        <details>
          <summary>Steps and scenarios over time</summary>
          ${chart}
        </details>
      </section>`
}
