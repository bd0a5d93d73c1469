/**
 * The operations on one set of the background load, with a number for each id, and on the run's clock. There are
 * millions of inserts, so they are three lists of the same length, and no objects.
 */
export interface NumberedSet {
  readonly ids: Float64Array
  /** When each insert was sent; Infinity if it has certainly failed. */
  readonly possibleNs: Float64Array
  /** Infinity if it was not. */
  readonly acknowledgedNs: Float64Array
  readonly reads: readonly NumberedRead[]
}

export interface NumberedRead {
  /** Whether its outcome is `ok`. */
  readonly isOk: boolean
  readonly latest: boolean
  readonly dueNs: number
  readonly sentNs: number
  readonly doneNs: number
  /** Reads that have found the same may share one list, which saves time. */
  readonly found: readonly number[]
}
