import { type AnswerItem, type AnswerSection, type AnswerView, backgroundText } from './answer.ts'
import { nextSteps, receiptsMarkup } from './html-open.ts'
import { html, type Markup } from './markup.ts'

const WORDS = { pass: 'survived', fail: 'failed', unknown: 'unknown', skipped: 'skipped' } as const

/** The answer for one database. */
export function answerMarkup(view: AnswerView): Markup {
  const { text, rows, receipts = [], causes, findings, background } = view
  return html`<section class="answer">
    <p class="headline">${text}</p>
    ${rows.length === 0 ? undefined : table(view)} ${receipts.map(receiptsMarkup)}
    ${nextSteps(view, causes.length === 0 ? undefined : sectionMarkup({ title: 'Cause', items: causes }))}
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
      ${items.map(itemMarkup)}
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

function itemMarkup({ text, fix, code }: AnswerItem): Markup {
  return html`<li>
    ${text} ${fix === undefined ? undefined : html`<p><b>Fix:</b> ${fix}</p>`}
    ${code === undefined ? undefined : html`<pre>${code}</pre>`}
  </li>`
}
