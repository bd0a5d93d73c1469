import { type AnswerItem, type AnswerSection, type AnswerView, backgroundText } from './answer.ts'
import { receiptsMarkup } from './html-open.ts'
import { html, type Markup } from './markup.ts'

const WORDS = { pass: 'survived', fail: 'failed', unknown: 'unknown', skipped: 'skipped' } as const

/** A table of trials or faults, and what else they have found. */
export function answerMarkup(view: AnswerView): Markup {
  const { text, rows, receipts = [], findings, background } = view
  return html`<section class="answer">
    <p class="headline">${text}</p>
    ${rows.length === 0 ? undefined : table(view)} ${receipts.map(receiptsMarkup)}
    ${findings.map(sectionMarkup)}
    ${
      background.length === 0
        ? undefined
        : html`<details>
            <summary>${backgroundText(view)}</summary>
            ${background.map(sectionMarkup)}
          </details>`
    }
  </section>`
}

function sectionMarkup({ title, items }: AnswerSection): Markup {
  return html`<h4>${title}</h4>
    <ul>
      ${items.map((item) => html`<li>${itemContent(item)}</li>`)}
    </ul>`
}

function table({ columns, rows, passWord = WORDS.pass }: AnswerView): Markup {
  const words = { ...WORDS, pass: passWord }
  return html`<div class="trials">
    <table class="whole-words">
      <tr>
        ${['result', ...columns].map((name) => html`<th>${name}</th>`)}
      </tr>
      ${rows.map(
        ({ outcome, cells }) =>
          html`<tr>
            <td><span class="word ${outcome}">${words[outcome]}</span></td>
            ${cells.map((cell, at) => html`<td data-name="${columns[at]}">${cell}</td>`)}
          </tr>`,
      )}
    </table>
  </div>`
}

export function itemContent({ text, fix, code }: AnswerItem): Markup {
  return html`${text} ${fix === undefined ? undefined : html`<p><b>Fix:</b> ${fix}</p>`}
  ${code === undefined ? undefined : html`<pre>${code}</pre>`}`
}
