import type { Headroom, Step } from '../../base/model/headroom.ts'

/** A search is done when its first bad rate is at most so many times the confirmed one. */
export const CLOSE_ENOUGH = 1.1

/** What the steps of a search have shown. The last try of a rate counts. */
export interface Bracket {
  /** The lowest rate that was not shown to be carried. */
  readonly bad: Step | undefined
  /** The highest one below it. */
  readonly good: Step | undefined
  /** The highest one below it that was confirmed. The fault itself has confirmed the stated rate. */
  readonly proven: Step | undefined
  /** The lowest one that was certainly not carried. */
  readonly broken: Step | undefined
}

export function bracketOf(steps: readonly Step[]): Bracket {
  const last = [...new Map(steps.map((one) => [one.ratePerSecond, one])).values()].toSorted(
    (a, b) => a.ratePerSecond - b.ratePerSecond,
  )
  const bad = last.find(({ verdict }) => verdict !== 'true')
  const below = bad ? last.slice(0, last.indexOf(bad)) : last
  return {
    bad,
    good: below.at(-1),
    proven: below.findLast((one) => one.isConfirmation ?? one === steps[0]),
    broken: last.find(({ verdict }) => verdict === 'false'),
  }
}

export function areClose(good: Step, bad: Step): boolean {
  return bad.ratePerSecond <= CLOSE_ENOUGH * good.ratePerSecond + 1e-9
}

/**
 * The result of a search. It is exact only if the database broke just above a confirmed rate.
 *
 * @param whyEnded why the search went no further, for a result that is not exact
 */
export function concludeSearch(
  steps: readonly Step[],
  whyEnded: string,
): Pick<Headroom, 'carriedPerSecond' | 'brokeAtPerSecond' | 'why' | 'steps'> {
  const { bad, proven, broken } = bracketOf(steps)
  if (!proven) {
    const lead = `The stated rate was ${bad?.verdict === 'false' ? 'not carried' : 'not proven'}.`
    return { why: `${lead} ${bad?.why ?? whyEnded}`, steps }
  }
  const carriedPerSecond = proven.ratePerSecond
  const isClose = bad !== undefined && areClose(proven, bad)
  if (isClose && bad === broken)
    return { carriedPerSecond, brokeAtPerSecond: bad.ratePerSecond, why: bad.why ?? '', steps }
  const sentences = [
    ...(isClose ? [] : [whyEnded]),
    ...(bad?.verdict === 'unknown'
      ? [`${rateText(bad)} a second were not proven. ${bad.why}`]
      : []),
    ...(broken ? [`It did not carry ${rateText(broken)}: ${broken.why}`] : []),
  ]
  return { carriedPerSecond, why: sentences.join(' '), steps }
}

function rateText({ ratePerSecond }: Step): string {
  return ratePerSecond.toLocaleString('en-US')
}
