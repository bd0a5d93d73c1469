import {
  type ScenarioResult,
  type Measure,
  brokenLimits,
  whatText,
} from '../base/model/scenario.ts'
import type { RunSummary } from '../base/model/summary.ts'
import { slug } from '../base/std/ids.ts'
import { unexplainedResults } from './answer.ts'
import { adviceFor } from './explain.ts'
import { html, type Markup } from './markup.ts'
import { cutLine } from '../base/std/text.ts'

const REASON_LIMIT = 400

/** The id of a scenario's card on the page. */
export function anchorOf({ id }: Pick<ScenarioResult, 'id'>): string {
  return slug(id)
}

/** The failed and unknown scenarios, each with its reason and with advice. */
export function openScenarios(summary: RunSummary): Markup | undefined {
  const open = unexplainedResults(summary)
  if (open.length === 0) return undefined
  return html`<section>
    ${open.map(
      (result) =>
        html`<div class="card ${result.outcome}">
          <div class="head">
            <h3><a href="#${anchorOf(result)}">${result.id}</a></h3>
            <span class="word ${result.outcome}"
              >${result.outcome === 'fail' ? 'failed' : 'unknown'}</span
            >
          </div>
          <p class="soft">${result.title}</p>
          <p>${cutLine(result.reason ?? 'No reason was given.', REASON_LIMIT)}</p>
          ${measuresTable(brokenLimits(result))} ${whatToDo(result, summary)}
        </div>`,
    )}
  </section>`
}

/** Each piece of advice as a paragraph. */
export function whatToDo(result: ScenarioResult, summary: RunSummary): Markup {
  return html`${adviceFor(result, summary).map((line) => html`<p class="hint">${line}</p>`)}`
}

/** A table of measured values with their limits. */
export function measuresTable(measures: readonly Measure[]): Markup | undefined {
  if (measures.length === 0) return undefined
  const hasLimits = measures.some(({ limit }) => limit !== undefined)
  return html`<table class="numbers whole-words">
    <tr>
      <th>where</th>
      <th>what</th>
      <th>measured</th>
      ${hasLimits ? html`<th>limit</th>` : undefined}
    </tr>
    ${measures.map(
      (measure) =>
        html`<tr class="${measure.holds === false ? 'false' : ''}">
          <td>${measure.of}</td>
          <td>${whatText(measure)}</td>
          <td class="mark">${measure.value}</td>
          ${hasLimits ? html`<td>${measure.limit ?? ''}</td>` : undefined}
        </tr>`,
    )}
  </table>`
}
