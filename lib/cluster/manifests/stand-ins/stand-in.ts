import type { Adapted } from '../adapt/for-test.ts'
import type { ManifestObject } from '../manifest-object.ts'

/** Why manifests can't run, and the remedy. */
export interface Obstacle {
  readonly text: string
  readonly todo: string
}

/** Manifests for the lab. Each change names a stand-in, and what the answer therefore doesn't prove. */
export interface WithStandIns extends Adapted {
  readonly obstacles?: readonly Obstacle[]
}

/** What one kind of database needs in order to run on the lab. Its folder fills this in. */
export interface OnLab {
  /** Only sizes that a server takes at its start. A mere ceiling costs nothing with a test's data. */
  readonly sizes?: readonly SizeSetting[]
  readonly standIns?: readonly StandIn[]
}

/** @param shareMiB the memory that this machine has for the heap of one server */
export type StandIn = (
  objects: readonly ManifestObject[],
  shareMiB: number,
  kubernetes?: string,
) => WithStandIns

export interface SizeSetting {
  /** Matches the end of the name of a variable, flag, field or line in a file, in any case. It captures nothing. */
  readonly name: RegExp
  /** How much of a server's share it may take. Default: 1. */
  readonly part?: number
  /** The unit of a bare number. Default: 1. */
  readonly unitBytes?: number
  /** Set for the size of a file, to which no memory limit applies. */
  readonly isOnDisk?: true
}
