import { DEFAULT_RTO_MS } from '../../../lib/base/model/zone-trial.ts'
import { outageCell, outageOf } from '../../../lib/base/wording/outage-text.ts'
import type { Trial } from './measurements.ts'
import type { Row } from './page.ts'

const WIDTH = 980
const LEFT = 170
const TOP = 64
const ROW_HEIGHT = 38
const BAR_HEIGHT = 13
const PIXELS_PER_SECOND = 3
const LIMIT_SECONDS = DEFAULT_RTO_MS / 1000
/** People with any kind of colour blindness can tell these apart. */
const COLOURS = { powerCut: '#0072b2', partition: '#e69f00' } as const

/** The content of `docs/reference/which-setup.svg`: a bar for each trial, as long as its writes stopped. */
export function whichSetupChart(rows: readonly Row[]): string {
  const bottom = TOP + rows.length * ROW_HEIGHT
  const ticks = Array.from({ length: LIMIT_SECONDS / 30 + 1 }, (_, index) => index * 30)
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${bottom + 28}" font-family="sans-serif" font-size="13">`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    `<text x="${LEFT}" y="22" font-size="16" font-weight="bold">How long writes stop when a zone is lost</text>`,
    bar(LEFT, 34, BAR_HEIGHT, COLOURS.powerCut, 'power cut'),
    bar(LEFT + 110, 34, BAR_HEIGHT, COLOURS.partition, 'partition'),
    ...ticks.map((seconds) => {
      const x = LEFT + seconds * PIXELS_PER_SECOND
      return `<path d="M${x} ${TOP - 6}V${bottom}" stroke="#ddd"/><text x="${x}" y="${bottom + 16}" text-anchor="middle" fill="#555">${seconds} s</text>`
    }),
    ...rows.flatMap(({ setup, powerCut, partition }, index) => {
      const y = TOP + index * ROW_HEIGHT
      return [
        `<text x="${LEFT - 10}" y="${y + (partition ? 18 : 11)}" text-anchor="end">${setup}</text>`,
        trialBar(y, COLOURS.powerCut, powerCut),
        ...(partition ? [trialBar(y + BAR_HEIGHT + 1, COLOURS.partition, partition)] : []),
      ]
    }),
    '</svg>\n',
  ].join('\n')
}

function trialBar(y: number, colour: string, trial: Trial): string {
  const { writes, loss } = trial
  const outage = writes && outageOf(writes)
  const seconds = outage?.recovered === false ? LIMIT_SECONDS : (outage?.badMs ?? 0) / 1000
  const width = Math.max(1, Math.round(Math.min(seconds, LIMIT_SECONDS) * PIXELS_PER_SECOND))
  const lost = loss?.lost
    ? `<tspan fill="#b00020" font-weight="bold"> · ${loss.lost.toLocaleString('en-US')} lost</tspan>`
    : ''
  return bar(LEFT, y, width, colour, outageCell(writes) + lost)
}

function bar(x: number, y: number, width: number, colour: string, label: string): string {
  return `<rect x="${x}" y="${y}" width="${width}" height="${BAR_HEIGHT}" fill="${colour}"/><text x="${x + width + 6}" y="${y + 11}">${label}</text>`
}
