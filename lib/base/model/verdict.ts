/**
 * The three answers of a check. `unknown` is never green: a checker that saw nothing answers so.
 */
export type Verdict = 'true' | 'false' | 'unknown'

/** The conclusion of a checker or an assertion, and the facts behind it. */
export interface Judgement<Seen = Readonly<Record<string, unknown>>> {
  readonly verdict: Verdict
  /** One sentence for a person: the expectation and the observation. */
  readonly summary: string
  /** The observed facts, as plain data for the reports. */
  readonly evidence: Seen
}

const SEVERITY: Record<Verdict, number> = { true: 0, unknown: 1, false: 2 }

/** The worst of several verdicts: false, then unknown, then true. For an empty list, `unknown`. */
export function worst(verdicts: readonly Verdict[]): Verdict {
  return verdicts.reduce<Verdict>(
    (a, b) => (SEVERITY[b] > SEVERITY[a] ? b : a),
    verdicts.length === 0 ? 'unknown' : 'true',
  )
}
