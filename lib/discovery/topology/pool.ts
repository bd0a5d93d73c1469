import type { V1NodeSelectorRequirement, V1Taint } from '@kubernetes/client-node'

/** A pool that the manifests define themselves. */
export interface KnownPool {
  readonly name: string
  readonly origin: string
  /** Each value that a label of its nodes may have. */
  readonly labels: readonly (readonly [key: string, value: string])[]
  readonly zones: readonly V1NodeSelectorRequirement[]
  readonly taints: V1Taint[]
  /** For a node group of eksctl: the name of its cluster. */
  readonly cluster?: string
  /** How many zones its subnets and its number of nodes allow. */
  readonly mostZones?: number
}
