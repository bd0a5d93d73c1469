import { connectEc2 } from '../../../cluster/aws/ec2.ts'
import { isClaimNameOf } from '../../../cluster/manifests/workload/claim-selector.ts'
import { readVolume } from '../../../cluster/kube/claimed-volume.ts'
import type { DatabaseContext } from '../deployment/database-context.ts'
import type { Deployment } from '../deployment/deployment.ts'

/** The claims of a database, and the volumes behind them at one moment. */
export class VolumeSet {
  readonly context: DatabaseContext
  readonly namespace: string
  readonly claims: readonly string[]
  /** Names of the persistent volumes. */
  readonly persistentVolumes: readonly string[]
  /** The storage driver's ids: `vol-…`. */
  readonly volumeIds: readonly string[]

  constructor(
    context: DatabaseContext,
    namespace: string,
    found: readonly { claim: string; volume?: string; volumeId?: string }[],
  ) {
    this.context = context
    this.namespace = namespace
    this.claims = found.map(({ claim }) => claim)
    this.persistentVolumes = found.flatMap(({ volume }) => volume ?? [])
    this.volumeIds = found.flatMap(({ volumeId }) => volumeId ?? [])
  }

  /** Ids of these volumes that EC2 still lists, with their state; undefined without EC2 access. */
  async listedByEc2(): Promise<ReadonlyMap<string, string> | undefined> {
    const { aws } = this.context.run.target
    if (aws === undefined) return undefined
    const ec2 = await connectEc2(aws)
    try {
      const volumes = await ec2.listVolumes(this.volumeIds)
      return new Map(volumes.map(({ VolumeId = '?', State = '?' }) => [VolumeId, State]))
    } finally {
      ec2.close()
    }
  }
}

/** Finds the claims of a deployment and the volumes behind them. */
export async function readVolumeSet(
  context: DatabaseContext,
  deployment: Deployment,
): Promise<VolumeSet> {
  const { namespace, sets } = deployment.workload
  const { cluster } = context.run
  const { items } = await cluster.core.listNamespacedPersistentVolumeClaim({ namespace })
  const prefixes = sets.flatMap(({ statefulSet, claims }) =>
    claims.map(({ template }) => `${template}-${statefulSet}`),
  )
  const names = items
    .map(({ metadata }) => metadata?.name ?? '')
    .filter((name) => isClaimNameOf(prefixes, name))
    .toSorted()
  const found = await Promise.all(names.map((claim) => readVolume(cluster, namespace, claim)))
  return new VolumeSet(context, namespace, found)
}
