import type { SetNames } from '../cluster/manifests/workload/set-names.ts'

/** A legacy machine with the volume of its database, according to AWS and the machine. */
export interface SourceNode {
  readonly instanceId: string
  /** `running`, `stopped`; `absent` when no machine has that id. */
  readonly state: string
  readonly zone: string
  readonly address: string
  /** The data volume; absent when it is unclear which one it is. */
  readonly volume?: SourceVolume
  /** Volumes that may be the data volume; several if nobody named it. */
  readonly candidates: readonly string[]
  /** When the machine or, if known, its database was last started. */
  readonly startedAtMs?: number
  /** Absent when there is no way into the machine to ask. */
  readonly identity?: NodeIdentity
  /** Whether its database runs and is not drained; absent when this is unknown. */
  readonly isServing?: boolean
}

export interface SourceVolume {
  readonly id: string
  readonly device: string
  readonly sizeGiB: number
  readonly type: string
  readonly iops?: number
  readonly throughputMiBps?: number
  readonly encrypted: boolean
  /** ARN of the KMS key that encrypts it. */
  readonly kmsKeyId?: string
}

/** The identity of a Cassandra node, as the node reports it. All of it comes from its volume. */
export interface NodeIdentity {
  readonly clusterName: string
  readonly datacenter: string
  readonly rack: string
  readonly hostId: string
  readonly tokens: readonly string[]
  /** `NORMAL`, `DRAINED`: a drained node writes nothing more. */
  readonly mode: string
  /** Addresses of all nodes of its ring, with its own; empty when the node doesn't say. */
  readonly members: readonly string[]
  /** For how long its process has run. */
  readonly uptimeSeconds?: number
}

/** The StatefulSet that will take over the data, and its future cluster. */
export interface TargetFacts extends SetNames {
  readonly namespace: string
  readonly replicas: number
  readonly templates: readonly ClaimTemplate[]
  /** Values of the database's container, if the manifest has them as plain text. */
  readonly settings: Readonly<Partial<Record<'clusterName' | 'datacenter' | 'rack', string>>>
  /** Names of the existing claims. */
  readonly claims: readonly string[]
  /** Zones with a node that takes pods. */
  readonly zones: readonly string[]
  readonly hasCsiDriver: boolean
  /** Name of the EKS cluster, if its instances show one. */
  readonly eksCluster?: string | undefined
  /** PersistentVolumes and their claims that the manifests already contain. */
  readonly volumes: readonly HandMadeVolume[]
}

export interface ClaimTemplate {
  readonly name: string
  readonly storageClass?: string
  readonly requestGiB: number
  readonly accessModes: readonly string[]
}

/** A PersistentVolume that a person wrote, and the claim that names it. */
export interface HandMadeVolume {
  readonly name: string
  readonly claim?: string
  readonly volumeId: string
  /** Zones of its node affinity; empty when it has none. */
  readonly zones: readonly string[]
  readonly reclaimPolicy: string
  /** EC2's data about the volume; absent when no volume has that id. */
  readonly volume?: {
    readonly zone: string
    /** Instance that it is attached to. */
    readonly attachedTo?: string
    /** The volume that it was copied from, according to its snapshot. */
    readonly copyOf?: string
    readonly tags: Readonly<Record<string, string>>
  }
}

/** An existing snapshot of one of the source's volumes. */
export interface SnapshotFacts {
  readonly id: string
  readonly volumeId: string
  readonly startedAtMs: number
  readonly state: string
}

/** All facts that decide whether a migration is possible. */
export interface MigrationFacts {
  /** In the order of the pods that will replace them. */
  readonly source: readonly SourceNode[]
  readonly target: TargetFacts
  /** The zone of each copy, in the same order. */
  readonly zones: readonly string[]
  /** Name of the claim template whose claims will find the volumes. */
  readonly template: string
  /** Snapshots that somebody made before; if empty, the migration makes them. */
  readonly snapshots: readonly SnapshotFacts[]
}
