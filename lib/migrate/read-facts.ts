import type { Ec2 } from '../cluster/aws/ec2.ts'
import type { Cluster } from '../cluster/kube/client/cluster.ts'
import type { ManifestObject } from '../cluster/manifests/manifest-object.ts'
import type { MigrationFacts, SnapshotFacts, SourceNode } from './facts.ts'
import type { InstanceShell } from './instance-shell.ts'
import { readSource } from './read-source.ts'
import { readTarget } from './read-target.ts'

/** A person's choices for a migration. */
export interface MigrationWish {
  /** Ids of the legacy instances, or of their data volumes, in the order of the pods. */
  readonly from: readonly string[]
  readonly namespace: string
  /** Token of this migration. */
  readonly token: string
  readonly manifests: readonly ManifestObject[]
  /** Name of the claim template for the data. */
  readonly template: string
  /** Zone of each pod's copy; default: the zone of its instance. */
  readonly zones?: readonly string[]
  /** Ids of snapshots that were made before. */
  readonly snapshots?: readonly string[]
  /** Earlier answers of the instances; without them, the instances are asked. */
  readonly source?: readonly SourceNode[]
}

/**
 * All facts that decide whether a migration is possible, from AWS, the cluster and the machines.
 * Only reads.
 *
 * @throws PreflightError when the manifests hold no StatefulSet with CQL
 */
export async function readFacts(
  { cluster, ec2, shell }: { cluster: Cluster; ec2: Ec2; shell: InstanceShell | undefined },
  params: MigrationWish,
): Promise<MigrationFacts> {
  const { from, namespace, token, manifests, template, zones, snapshots = [] } = params
  const source = params.source ?? (await readSource(ec2, from, shell))
  return {
    source,
    target: await readTarget(cluster, ec2, manifests, { namespace, token }),
    zones: zones ?? source.map(({ zone }) => zone),
    template,
    snapshots: await readSnapshots(ec2, snapshots),
  }
}

/** Snapshots that somebody made; missing ones are left out. */
export async function readSnapshots(ec2: Ec2, ids: readonly string[]): Promise<SnapshotFacts[]> {
  if (ids.length === 0) return []
  const all = await ec2.listSnapshots()
  return all.flatMap(({ SnapshotId: id = '', VolumeId: volumeId = '', StartTime, State }) =>
    ids.includes(id)
      ? [{ id, volumeId, startedAtMs: StartTime?.getTime() ?? 0, state: State ?? 'unknown' }]
      : [],
  )
}
