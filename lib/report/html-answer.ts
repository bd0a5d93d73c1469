import { type AnswerItem, type AnswerView } from './answer.ts'
import { html, type Markup } from './markup.ts'

const WORDS = { pass: 'survived', fail: 'failed', unknown: 'unknown', skipped: 'skipped' } as const

/** The answer for one database. */
export function answerMarkup({ text, columns, rows, sections }: AnswerView): Markup {
  return html`<section class="answer">
    <p>${text}</p>
    ${rows.length === 0 ? undefined : table(columns, rows)}
    ${sections.map(
      ({ title, items }) =>
        html`<h4>${title}</h4>
          <ul>
            ${items.map(itemMarkup)}
          </ul>`,
    )}
  </section>`
}

function table(columns: AnswerView['columns'], rows: AnswerView['rows']): Markup {
  return html`<div class="trials">
    <table class="whole-words">
      <tr>
        ${['result', ...columns].map((name) => html`<th>${name}</th>`)}
      </tr>
      ${rows.map(
        ({ outcome, cells }) =>
          html`<tr>
            <td><span class="word ${outcome}">${WORDS[outcome]}</span></td>
            ${cells.map((cell) => html`<td>${cell}</td>`)}
          </tr>`,
      )}
    </table>
  </div>`
}

function itemMarkup({ text, fix, code }: AnswerItem): Markup {
  return html`<li>
    ${text} ${fix === undefined ? undefined : html`<p><b>Fix:</b> ${fix}</p>`}
    ${code === undefined ? undefined : html`<pre>${code}</pre>`}
  </li>`
}
