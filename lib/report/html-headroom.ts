import type { Headroom, Step } from '../base/model/headroom.ts'
import { formatDuration } from '../base/std/text.ts'
import { rateText } from './carried-load.ts'
import { html, type Markup } from './markup.ts'

/** The drawing's size, and the edges of its plot. Steps without a p99 have a row above the plot. */
const BOX = { width: 420, height: 190, left: 52, right: 410, top: 34, bottom: 156, above: 20 }
const STEPS = {
  true: { mark: '●', word: 'carried' },
  false: { mark: '✘', word: 'not carried' },
  unknown: { mark: '?', word: 'unknown' },
} as const

/** The latency against the rate for each step of a search, and the steps as a table. */
export function headroomMarkup(headroom: Headroom | undefined): Markup | undefined {
  if (!headroom?.steps.length) return undefined
  const { steps, statedRate, carriedPerSecond } = headroom
  const { width, height, left, right, top, bottom, above } = BOX
  const mostRate = 1.08 * Math.max(statedRate, ...steps.map((step) => step.ratePerSecond))
  const latencies = steps.flatMap(({ p99Ms = 0, medianMs = 0 }) => [p99Ms, medianMs])
  const decades = Math.ceil(Math.log10(Math.max(10, ...latencies)))
  const x = (rate: number): number => Math.round(left + (rate / mostRate) * (right - left))
  const y = (ms: number): number =>
    Math.round(bottom - (Math.log10(Math.max(1, ms)) / decades) * (bottom - top))
  const byRate = steps.toSorted((a, b) => a.ratePerSecond - b.ratePerSecond)
  const curve = (of: 'p99Ms' | 'medianMs'): string =>
    byRate
      .flatMap(({ ratePerSecond, [of]: ms }) =>
        ms === undefined ? [] : `${x(ratePerSecond)},${y(ms)}`,
      )
      .join(' ')
  const rule = (rate: number, text: string, anchor: 'start' | 'end'): Markup =>
    html`<path class="rule" d="M${x(rate)} 2V${bottom}" />
      <text x="${x(rate) + (anchor === 'end' ? -3 : 3)}" y="9" text-anchor="${anchor}"
        >${text} ${rateText(rate)}</text
      >`
  const hasGaps = steps.some(({ p99Ms }) => p99Ms === undefined)
  return html`<figure class="headroom">
    <figcaption class="soft">
      The search for headroom: the p99 (solid) and the median (dashed) at each rate.<br />
      <span class="true"><span class="mark">●</span> carried</span>
      <span class="false"><span class="mark">✘</span> not carried</span>
      <span class="unknown"><span class="mark">?</span> unknown</span>
    </figcaption>
    <svg viewBox="0 0 ${width} ${height}" role="img" aria-label="The latency against the rate">
      ${Array.from({ length: decades + 1 }, (_, power) => 10 ** power).map(
        (ms) =>
          html`<path class="grid" d="M${left} ${y(ms)}H${right}" />
            <text x="${left - 4}" y="${y(ms) + 3}" text-anchor="end">${formatDuration(ms)}</text>`,
      )}
      ${hasGaps ? html`<text x="${left - 4}" y="${above + 3}" text-anchor="end">no p99</text>` : undefined}
      ${ticksOf(mostRate).map((rate) => html`<text x="${x(rate)}" y="${bottom + 14}" text-anchor="middle">${rateText(rate)}</text>`)}
      <text x="${(left + right) / 2}" y="${height - 4}" text-anchor="middle">
        operations a second
      </text>
      ${rule(statedRate, 'your', 'end')}
      ${carriedPerSecond === undefined ? undefined : rule(carriedPerSecond, 'carries', x(carriedPerSecond) > right - 70 && x(carriedPerSecond) - x(statedRate) > 75 ? 'end' : 'start')}
      <polyline class="median" points="${curve('medianMs')}" />
      <polyline points="${curve('p99Ms')}" />
      ${steps.map(
        ({ ratePerSecond, p99Ms, verdict }) =>
          html`<text
            class="point ${verdict}"
            x="${x(ratePerSecond)}"
            y="${p99Ms === undefined ? above : y(p99Ms)}"
            >${STEPS[verdict].mark}</text
          >`,
      )}
    </svg>
    <details>
      <summary>The steps of the search</summary>
      <table class="numbers whole-words">
        <tr>
          ${['rate', 'served', 'median', 'p99', 'result'].map((name) => html`<th>${name}</th>`)}
        </tr>
        ${steps.map(stepRow)}
      </table>
    </details>
  </figure>`
}

function stepRow(step: Step): Markup {
  const { ratePerSecond, servedPerSecond, medianMs, p99Ms, verdict, isConfirmation, why } = step
  const cells = [
    ...[ratePerSecond, servedPerSecond].map(rateText),
    ...[medianMs, p99Ms].map((ms) => (ms === undefined ? '–' : formatDuration(ms))),
    `${STEPS[verdict].word}${isConfirmation ? ' for a minute' : ''}${why ? `: ${why}` : ''}`,
  ]
  return html`<tr>
    ${cells.map((cell) => html`<td>${cell}</td>`)}
  </tr>`
}

/** At most six round rates from 0. */
function ticksOf(most: number): number[] {
  const power = 10 ** Math.floor(Math.log10(most / 6))
  const step = [1, 2, 5].map((one) => one * power).find((one) => most / one < 6) ?? 10 * power
  return Array.from({ length: Math.floor(most / step) + 1 }, (_, at) => at * step)
}
