import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import type { MigrationFacts } from '../../migrate/facts.ts'
import type { InstanceShell } from '../../migrate/instance-shell.ts'
import type { VolumeForm } from '../../migrate/plan.ts'
import type { TargetOptions } from '../../runner/project/choose-target.ts'
import type { MigrationTarget } from '../migration-target.ts'

export interface MigrateFlags extends TargetOptions {
  readonly from: readonly string[]
  readonly into: string
  readonly zones?: readonly string[]
  readonly template: string
  readonly onInstance?: string
  readonly snapshots?: readonly string[]
  readonly form: VolumeForm
  readonly fsType?: string
  readonly undrained: boolean
  readonly id?: string
  readonly json?: boolean
}

/** The data and tools of a subcommand. */
export interface Bench extends MigrationTarget {
  readonly flags: MigrateFlags
  readonly manifests: readonly ManifestObject[]
  readonly shell: InstanceShell | undefined
  readonly facts: MigrationFacts
  readonly token: string
}

/**
 * Whether the databases are drained before their snapshots are made. This needs a way into the
 * machines.
 */
export const drains = ({ flags, shell }: Bench): boolean =>
  shell !== undefined && flags.snapshots === undefined
