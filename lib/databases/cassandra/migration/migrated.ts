import type { Ec2 } from '../../../aws/ec2.ts'
import type { TableDigest } from '../driver/table-digest.ts'
import type { ScenarioControl } from '../../../worker/conduct.ts'
import type { NodeIdentity } from '../../../migrate/facts.ts'
import type { MigrationPlan } from '../../../migrate/plan.ts'
import type { ScenarioContext } from '../../../scenario/context.ts'
import type { Copies } from '../../../migrate/copies.ts'
import type { LegacyCluster } from './legacy-cluster.ts'
import { MigratedExpectations } from './migrated-expectations.ts'

interface Was extends Omit<Copies, 'source'> {
  readonly legacy: LegacyCluster
  readonly identities: readonly NodeIdentity[]
  readonly digests: readonly TableDigest[]
  readonly fingerprints: readonly string[]
  readonly took: { readonly drainMs: number; readonly copyMs: number }
}

/** A finished migration: the state before it, and the copies that it made. */
export class Migrated {
  readonly context: ScenarioContext
  readonly ec2: Ec2
  /** The place where its checks put their evidence. */
  readonly control: Pick<ScenarioControl, 'evidence'>
  readonly legacy: LegacyCluster
  readonly plan: MigrationPlan
  /** Identity of each node when it was drained, in the order of the ordinals. */
  readonly identities: readonly NodeIdentity[]
  /** Digests of each replica before it was drained. */
  readonly digests: readonly TableDigest[]
  /** Fingerprint of all files of each legacy database when it was drained. */
  readonly fingerprints: readonly string[]
  /** The time to drain the nodes, and the time to examine them and copy their volumes. */
  readonly took: { readonly drainMs: number; readonly copyMs: number }
  /** Ids of the copied volumes, by ordinal. */
  readonly volumeIds: readonly string[]
  /** Ids of all volumes that the account had before. */
  readonly volumesBefore: ReadonlySet<string>

  constructor(
    context: ScenarioContext,
    ec2: Ec2,
    was: Was,
    control: Pick<ScenarioControl, 'evidence'> = context.control,
  ) {
    this.context = context
    this.ec2 = ec2
    this.control = control
    this.legacy = was.legacy
    this.plan = was.plan
    this.identities = was.identities
    this.digests = was.digests
    this.fingerprints = was.fingerprints
    this.took = was.took
    this.volumeIds = was.volumeIds
    this.volumesBefore = was.volumesBefore
  }

  /** The same migration, but its checks put their evidence elsewhere than in the scenario. */
  withControl(control: Pick<ScenarioControl, 'evidence'>): Migrated {
    return new Migrated(this.context, this.ec2, this, control)
  }

  /** The checks that `expect()` offers. */
  get checks(): MigratedExpectations {
    return new MigratedExpectations(this)
  }
}
