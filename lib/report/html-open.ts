import { type ScenarioResult, type Measure, whatText } from '../base/model/scenario.ts'
import type { FaultNumbers } from '../base/model/fault-numbers.ts'
import { slug } from '../base/std/ids.ts'
import { mapMarkup } from './html-map.ts'
import { pictureMarkup } from './html-picture.ts'
import { html, type Markup } from './markup.ts'
import type { ReceiptsView } from './missed-receipts.ts'
import type { Opening, Table } from './opening.ts'
import { cutLine } from '../base/std/text.ts'

const REASON_LIMIT = 400
/** The pictures of further failures are only in their cards. */
const MOST_PICTURES = 3

/** The id of a scenario's card on the page. */
export function anchorOf({ id }: Pick<ScenarioResult, 'id'>): string {
  return slug(id)
}

/**
 * The failed and unknown scenarios.
 *
 * @param drawn the faults that the page has drawn already
 */
export function openScenarios(
  open: readonly Opening[],
  drawn: readonly (FaultNumbers | undefined)[],
): Markup | undefined {
  if (open.length === 0) return undefined
  return html`<section>
    ${open.map(({ result, headline, more, receipts, figures, fault, ...next }, at) => {
      return html`<div class="card ${result.outcome}">
        <p class="soft">
          <span class="word ${result.outcome}"
            >${result.outcome === 'fail' ? 'failed' : 'unknown'}</span
          >
          <a href="#${anchorOf(result)}">${result.id}</a> · ${cutLine(result.title, REASON_LIMIT)}
        </p>
        <p>
          <b class="headline">${cutLine(headline, REASON_LIMIT)}</b> ${cutLine(more, REASON_LIMIT)}
        </p>
        ${receiptsMarkup(receipts)} ${figuresMarkup(figures)}
        ${nextSteps({ ...next, fault: at < MOST_PICTURES && !drawn.includes(fault) ? fault : undefined })}
      </div>`
    })}
  </section>`
}

/** What to do and the map of the zones, beside the picture of the fault. */
function nextSteps({
  advice,
  repeat,
  fault,
}: Pick<Opening, 'advice' | 'repeat' | 'fault'>): Markup {
  const picture = fault && pictureMarkup(fault, { isBrief: true })
  return html`<div class="${picture && 'beside'}">
    <div>
      ${advice.map((line) => html`<p class="hint">${line}</p>`)} ${repeatMarkup(repeat)}
      ${mapMarkup(fault?.map)}
    </div>
    <div>${picture}</div>
  </div>`
}

export function repeatMarkup(repeat: string | undefined): Markup | undefined {
  if (repeat === undefined) return undefined
  return html`<h4>To repeat it</h4>
    <pre class="repeat">${repeat.split(/(?<= )/).map((word) => html`<span>${word}</span>`)}</pre>`
}

export function receiptsMarkup(view: ReceiptsView | undefined): Markup | undefined {
  if (!view) return undefined
  const { title, columns, rows, file } = view
  return html`<h4>${title}</h4>
    <div class="trials">
      <table class="numbers whole-words">
        <tr>
          ${columns.map((name) => html`<th>${name}</th>`)}
        </tr>
        ${rows.map(
          (cells) =>
            html`<tr>
              ${cells.map((cell, at) => html`<td data-name="${columns[at]}">${cell}</td>`)}
            </tr>`,
        )}
      </table>
    </div>
    ${file && html`<p><a href="${encodeURI(`./${file}`)}">All of them, as CSV</a></p>`}`
}

function figuresMarkup({ columns, rows }: Table): Markup | undefined {
  if (rows.length === 0) return undefined
  return html`<table class="numbers whole-words">
    <tr>
      ${columns.map((name) => html`<th>${name}</th>`)}
    </tr>
    ${rows.map(
      (cells) =>
        html`<tr class="false">
          ${cells.map((cell, at) => html`<td class="${columns[at] === 'measured' ? 'mark' : ''}">${cell}</td>`)}
        </tr>`,
    )}
  </table>`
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
