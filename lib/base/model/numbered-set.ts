interface Timed {
  /** Whether its outcome is `ok`. */
  readonly isOk: boolean
  readonly sentNs: number
  readonly doneNs: number
}

/** The operations on one set of the background load, with a number for each id, and on the run's clock. */
export interface NumberedSet {
  readonly inserts: readonly (Timed & { readonly id: number })[]
  readonly reads: readonly (Timed & {
    readonly dueNs: number
    readonly latest: boolean
    readonly found: readonly number[]
  })[]
}
