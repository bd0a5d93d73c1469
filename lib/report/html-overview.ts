import { cutLine } from '../base/std/text.ts'
import { itemContent } from './html-answer.ts'
import { headroomMarkup } from './html-headroom.ts'
import { mapMarkup } from './html-map.ts'
import { repeatMarkup } from './html-open.ts'
import { pictureMarkup } from './html-picture.ts'
import { faultsText } from './injected-faults.ts'
import { html, type Markup } from './markup.ts'
import type { Line } from './overview-line.ts'
import type { Overview } from './overview.ts'

const MARKS = { pass: '✔', fail: '✘', unknown: '?', skipped: '–' } as const
/** A scenario's card has all of a longer reason. */
const LINE_LIMIT = 2_000

/** The six answers, beside the drawings of the fault and of the search. */
export function overviewMarkup({ title, answers, repeat, fault, headroom }: Overview): Markup {
  const picture = fault && pictureMarkup(fault, { isBrief: true })
  const what = fault && faultsText(fault)
  return html`<section class="overview">
    ${title && html`<h2>${title}</h2>`}
    <div class="${(picture ?? headroom) && 'beside'}">
      <div>
        <dl>
          ${answers.map(
            ({ question, lines }) =>
              html`<div>
                <dt>${question}</dt>
                ${lines.map(lineMarkup)}
              </div>`,
          )}
        </dl>
        ${repeatMarkup(repeat)}
      </div>
      <div>
        ${picture && what && html`<p class="soft">The fault, with ${what}:</p>`} ${picture}
        ${headroomMarkup(headroom)} ${mapMarkup(fault?.map)}
      </div>
    </div>
  </section>`
}

function lineMarkup({ mark, ...item }: Line): Markup {
  return html`<dd class="${mark}">
    ${mark && html`<span class="word ${mark}">${MARKS[mark]}</span>`}
    ${itemContent({ ...item, text: cutLine(item.text, LINE_LIMIT) })}
  </dd>`
}
