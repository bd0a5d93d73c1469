import type { FaultNumbers, FaultPhase } from '../base/model/fault-numbers.ts'
import { PHASE_WORDS } from './fault-numbers.ts'
import { headroomMarkup } from './html-headroom.ts'
import { mapMarkup } from './html-map.ts'
import { pictureMarkup } from './html-picture.ts'
import { html, type Markup } from './markup.ts'
import { boundText, formatDuration } from '../base/std/text.ts'
import { FAULT_COLUMNS, type FaultTable, faultTable } from './fault-table.ts'

/** Long enough for a scheduler's explanation; longer texts are in the timeline. */
const EVIDENCE_LIMIT = 600

/**
 * The effects of a scenario's faults, for its card: a picture, and each step. Undefined if it
 * injected none.
 */
export function numbersMarkup(all: readonly FaultNumbers[]): Markup | undefined {
  if (all.length === 0) return undefined
  return html`<h4>What the fault did</h4>
    ${all.map(
      (numbers, at) =>
        html`${figures(faultTable(numbers, at, all))} ${pictureMarkup(numbers)}
          ${headroomMarkup(numbers.load?.headroom)} ${mapMarkup(numbers.map)}
          <details>
            <summary>Step by step</summary>
            ${phasesTable(numbers.phases)}
          </details>`,
    )}`
}

function figures({ title, rows, notes }: FaultTable): Markup {
  const table = html`<table class="numbers whole-words">
    <tr>
      ${FAULT_COLUMNS.map((name) => html`<th>${name}</th>`)}
    </tr>
    ${rows.map(
      (cells) =>
        html`<tr>
          ${cells.map((cell) => html`<td>${cell}</td>`)}
        </tr>`,
    )}
  </table>`
  return html`<p><b>${title}</b></p>
    ${rows.length === 0 ? undefined : table} ${notes.map((note) => html`<p>${note}</p>`)}`
}

function phasesTable(phases: readonly FaultPhase[]): Markup {
  return html`<table class="numbers">
    <tr>
      <th class="at">after</th>
      <th class="at">step</th>
      <th>what</th>
    </tr>
    ${phases.map(
      ({ phase, atMs, lastMs, deltaMs, evidence }) =>
        html`<tr>
          <td class="at">
            ${formatDuration(atMs)}${lastMs === undefined || lastMs === atMs ? undefined : html`<br />… ${formatDuration(lastMs)}`}
          </td>
          <td class="at soft">${deltaMs === 0 ? '' : `+ ${formatDuration(deltaMs)}`}</td>
          <td>
            ${PHASE_WORDS[phase]}
            <span class="soft">${boundText(evidence, EVIDENCE_LIMIT)}</span>
          </td>
        </tr>`,
    )}
  </table>`
}
