import { hash } from 'node:crypto'
import type { ScenarioResult } from '../base/model/scenario.ts'
import type { SubjectTrend, Trend } from './history/trend.ts'
import { nightsMarkup } from './html-trend.ts'
import { html, Markup } from './markup.ts'

export const WORDS = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'unknown',
  skipped: 'skipped',
} as const
const FILTERS = {
  fail: 'failed',
  unknown: 'unknown',
  worse: 'worse',
  flaky: 'flaky',
  pass: 'passed',
  skipped: 'skipped',
} as const

/** Searches the index, and unfolds the scenario that a link leads to. */
const SOURCE = `
const search = document.getElementById('search')
const entries = [...document.querySelectorAll('.entry')]
const update = () => {
  const words = search.value.toLowerCase().split(' ')
  for (const entry of entries) entry.hidden = !words.every((word) => entry.dataset.words.includes(word))
  document.getElementById('no-match').hidden = entries.some((entry) => entry.offsetParent)
}
const reveal = (id) => {
  const card = document.getElementById(id)
  if (!card?.closest('.entry')) return
  search.value = ''
  document.getElementById('only-all').checked = true
  update()
  card.closest('.entry').open = true
  card.scrollIntoView()
}
search.hidden = false
addEventListener('input', update)
addEventListener('click', ({ target }) => reveal(target.closest('a[href^="#"]')?.hash.slice(1)))
reveal(location.hash.slice(1))
`

/** The page's only script. It has no data in it, and the content policy allows no other. */
export const SCRIPT = new Markup(`<script>${SOURCE}</script>`)
export const SCRIPT_HASH = `sha256-${hash('sha256', SOURCE, 'base64')}`

/** The filter, which the style sheet applies, and the search, which the script shows. */
export function indexControls(
  results: readonly ScenarioResult[],
  trend: Trend | undefined,
): Markup {
  const kinds = results.flatMap((result) => [
    result.outcome,
    ...marksOf(trend?.subjects.find(({ ids }) => ids.includes(result.id))),
  ])
  const choice = (kind: string, word: string, count: number): Markup =>
    html`<label
      ><input type="radio" name="only" id="only-${kind}" ${kind === 'all' ? 'checked' : ''} />
      ${word} (${count})</label
    >`
  return html`<div class="controls">
      ${choice('all', 'all', results.length)}
      ${Object.entries(FILTERS).map(([kind, word]) => {
        const count = kinds.filter((one) => one === kind).length
        return count === 0 ? undefined : choice(kind, word, count)
      })}
      <input
        type="search"
        id="search"
        placeholder="Search names, tags and reasons"
        aria-label="Search"
        hidden
      />
    </div>
    <p class="soft" id="no-match" hidden>No scenario matches.</p>`
}

/** A scenario's line in the index, which unfolds to its card. */
export function indexRow(
  result: ScenarioResult,
  trend: SubjectTrend | undefined,
  card: Markup,
): Markup {
  const { id, title, outcome, tags, reason = '' } = result
  const marks = marksOf(trend)
  const words = [id, title, ...tags, reason.slice(0, 400)].join(' ').toLowerCase()
  const isOpen = outcome === 'fail' || outcome === 'unknown'
  return html`<details
    class="entry card ${[outcome, ...marks].join(' ')}"
    data-words="${words}"
    ${isOpen ? 'open' : ''}
  >
    <summary>
      <span class="word ${outcome}">${WORDS[outcome]}</span>
      <span class="name">${title} <small>${id}</small></span>
      <span
        >${marks.map((mark) => html`<span class="word ${mark === 'worse' ? 'fail' : 'unknown'}">${mark}</span> `)}${trend && nightsMarkup(trend)}</span
      >
    </summary>
    ${card}
  </details>`
}

function marksOf(trend: SubjectTrend | undefined): string[] {
  return (['worse', 'flaky'] as const).filter((kind) => trend && trend[kind].length > 0)
}
