import { ApiError, invalidValue } from '../api-error.ts'
import type { SnapshotSize } from '../backend.ts'
import type { BaseContext } from '../base-context.ts'

export type SnapshotState =
  /**
   * `untilMs` is the time when the snapshot will be completed, unless storing its blocks takes
   * longer.
   */
  | { readonly name: 'pending'; readonly untilMs: number }
  | { readonly name: 'completed'; readonly sinceMs: number; readonly size: SnapshotSize }
  | { readonly name: 'error'; readonly message: string }

export interface Snapshot {
  readonly id: string
  readonly sequence: number
  readonly volumeId: string
  readonly sizeGiB: number
  readonly description: string
  readonly encrypted: boolean
  readonly kmsKeyId: string | undefined
  readonly startMs: number
  readonly tags: Map<string, string>
  state: SnapshotState
  /** The task that creates the snapshot; never rejects. */
  work: Promise<void>
  /**
   * Volumes that are being created from the snapshot. It can be removed only after they are ready.
   */
  readonly readers: Set<Promise<void>>
}

/** The part of the context with the snapshots. */
export interface SnapshotContext extends BaseContext {
  readonly snapshots: Map<string, Snapshot>
}

const ID = /^snap-([0-9a-f]{8}|[0-9a-f]{17})$/

/** Throws InvalidParameterValue if `id` is not a snapshot id, or InvalidSnapshot.NotFound. */
export function findSnapshot(context: SnapshotContext, id: string): Snapshot {
  if (!ID.test(id)) {
    throw invalidValue(`Value (${id}) for parameter snapshotId is invalid. Expected: 'snap-...'.`)
  }
  const snapshot = context.snapshots.get(id)
  if (snapshot !== undefined) return snapshot
  throw new ApiError('InvalidSnapshot.NotFound', `The snapshot '${id}' does not exist.`)
}

export function setSnapshotState(
  context: SnapshotContext,
  snapshot: Snapshot,
  state: SnapshotState,
): void {
  if (snapshot.state.name !== 'pending') {
    throw new Error(`Snapshot ${snapshot.id} can't go from ${snapshot.state.name} any further.`)
  }
  snapshot.state = state
  context.changed({ kind: 'snapshot', id: snapshot.id, state: state.name })
}

/** The progress as EC2 shows it: `37%`. Only a completed snapshot shows 100%. */
export function progressOf(context: SnapshotContext, { startMs, state }: Snapshot): string {
  if (state.name === 'completed') return '100%'
  if (state.name === 'error') return '0%'
  const share = (context.clock.now() - startMs) / (state.untilMs - startMs)
  return `${Math.min(99, Math.floor(100 * share))}%`
}
