/** Why a trial fails. */
export interface Problem {
  readonly kind:
    | 'lost-writes'
    | 'lost-earlier-writes'
    | 'lost-filled-rows'
    | 'duplicated-writes'
    | 'refused-writes'
    | 'two-primaries'
    | 'data-unavailable'
    | 'over-limit'
    | 'load-not-carried'
    | 'cannot-resume'
    | 'not-restarted'
    | 'not-rejoined'
    | 'not-caught-up'
    | 'too-little-headroom'
  readonly text: string
}

/** Why a trial without a problem still doesn't prove that the database survives. */
export interface Doubt {
  readonly kind:
    | 'harm'
    | 'cut-short'
    | 'broke-off'
    | 'review'
    | 'no-last-review'
    | 'client-lost'
    | 'client-starved'
    | 'own-limit'
    | 'unrecorded'
    | 'clock-unknown'
    | 'no-pinned-writer'
    | 'not-steady'
    | 'still-behind'
    | 'no-failover-seen'
    | 'writer-unknown'
    | 'stale-reads'
    | 'unread-writes'
    | 'altered-writes'
    | 'loss-unbounded'
    | 'pods-spared'
    | 'early-eviction'
    | 'no-second-failure'
    | 'headroom-unknown'
  readonly text: string
}

/** The result of one of a trial's checks. */
export interface TrialFindings {
  readonly wrong: readonly Problem[]
  readonly unknown: readonly Doubt[]
  /** What was seen, for a check that passes. */
  readonly summary: string
  readonly data?: Readonly<Record<string, unknown>>
}

export interface Conclusion {
  /** Null if it is unknown. */
  readonly survived: boolean | null
  readonly problems: readonly string[]
  readonly problemKinds: readonly (Problem | Doubt)['kind'][]
  /** Set if a failure has doubts beside its problems. */
  readonly otherDoubts?: readonly Doubt[]
}

/** The two checks of one set of clients. */
export interface Checks {
  readonly data: TrialFindings
  readonly service: TrialFindings
}

/** Any problem fails a trial, and any doubt keeps it from passing. Lost data is named first. */
export function conclusionOf(all: readonly Checks[]): Conclusion {
  const wrong = all.flatMap(({ data, service }) => [...data.wrong, ...service.wrong])
  const unknown = all.flatMap(({ data, service }) => [...service.unknown, ...data.unknown])
  const reasons = wrong.length > 0 ? wrong : unknown
  return {
    survived: wrong.length > 0 ? false : unknown.length > 0 ? null : true,
    problems: reasons.map(({ text }) => text),
    problemKinds: reasons.map(({ kind }) => kind),
    ...(wrong.length > 0 && unknown.length > 0 && { otherDoubts: unknown }),
  }
}
