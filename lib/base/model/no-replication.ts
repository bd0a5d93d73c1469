import { CheckFailedError } from './errors.ts'
import type { Cause } from './risk.ts'

export const REPLICATION_FIX =
  "Set up replication with failover over 3 zones: more pods alone copy no data. zonefall's folder manifests/ has examples."

export const BY_HAND_FIX =
  'If you start replication by hand, add a Job that does it, or test the running database with --existing.'

/** For servers that nothing in their manifests joins. */
export const NO_REPLICATION_FIX = `${REPLICATION_FIX} ${BY_HAND_FIX}`

/** The rule for servers that keep their data to themselves. Results name it, too. */
export const NO_REPLICATION = {
  id: 'no-replication',
  severity: 'high',
  summary: 'Nothing makes the servers replicate, so each has the only copy of its data.',
} as const

/** An answer that needs no fault. */
export interface EvidentFailure {
  /** `null`: a deployment of the manifests would not be the user's database. */
  readonly survives: false | null
  readonly cause: Cause
}

/** Each server takes writes and keeps them to itself, so no fault is needed for the answer. */
export class NotReplicatedError extends CheckFailedError {
  constructor(pods: readonly string[]) {
    super(
      `The servers ${pods.join(', ')} don't replicate, so each has the only copy of its data.`,
      { hint: NO_REPLICATION_FIX },
    )
  }
}
