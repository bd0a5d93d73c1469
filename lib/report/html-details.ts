import type { ScenarioResult } from '../base/model/scenario.ts'
import { colourOf, detailSections } from './details.ts'
import { html, type Markup } from './markup.ts'

/** A scenario's diff, source lines, queries and output. */
export function detailsMarkup(result: ScenarioResult): Markup[] {
  return detailSections(result).map(({ part, title, text }) => {
    const lines = text
      .split('\n')
      .map((line) => [html`<span class="${colourOf(part, line)}">${line}</span>`, '\n'])
    return html`<h4>${title}</h4>
      <pre>${lines}</pre>`
  })
}
