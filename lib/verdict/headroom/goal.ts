import type { Headroom } from '../../base/model/headroom.ts'
import type { LoadFacts } from '../../base/model/rate.ts'
import { headroomSentences } from '../../base/wording/headroom-text.ts'
import { type Checked, holdsIf } from '../checkers/limits.ts'
import { compare } from '../judge/limit.ts'
import { isIn, type Span } from '../judge/span.ts'
import { bracketOf } from './bracket.ts'

/** The result of the search that these clients began in this time. */
export function headroomIn(
  { searches = [] }: Pick<LoadFacts, 'searches'>,
  span: Span = { fromNs: -Infinity, untilNs: Infinity },
): Headroom | undefined {
  return searches.find(({ fromNs, headroom }) => headroom && isIn(fromNs, span))?.headroom
}

/** The rate that the goal `headroom` demands. */
export function demandedRate(statedRate: number, factor: number): number {
  return Math.ceil(statedRate * factor - 1e-6)
}

/**
 * The goal `headroom`.
 *
 * @param whyNone completes "was not measured, because"
 */
export function checkHeadroom(
  headroom: Headroom | undefined,
  factor: number,
  whyNone: string,
): Checked {
  const measure = { of: 'all zones', what: 'headroom', limit: `at least ${factor} times the rate` }
  if (!headroom) {
    const text = `The goal headroom was not measured, because ${whyNone}.`
    return { verdict: 'unknown', text, measures: [{ ...measure, value: 'not measured' }] }
  }
  const { statedRate, carriedPerSecond, brokeAtPerSecond, steps } = headroom
  const demanded = demandedRate(statedRate, factor)
  const { ratePerSecond: tooMuch = Infinity } = bracketOf(steps).broken ?? {}
  // The figure is the shortfall, because more must be worse. Rates are whole numbers.
  const shortfall = { best: demanded - (tooMuch - 1), worst: demanded - (carriedPerSecond ?? 0) }
  const verdict = compare(shortfall, 0)
  const times = Math.floor((100 * (carriedPerSecond ?? 0)) / statedRate + 1e-6) / 100
  const bound = brokeAtPerSecond === undefined ? 'at least ' : ''
  const value = carriedPerSecond === undefined ? 'not measured' : `${bound}${times} times the rate`
  const asked = `The goal headroom demands ${demanded.toLocaleString('en-US')} operations a second.`
  return {
    verdict,
    text: [asked, ...headroomSentences(headroom)].join(' '),
    measures: [{ ...measure, value, ...holdsIf(verdict) }],
  }
}
