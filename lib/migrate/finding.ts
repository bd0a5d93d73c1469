import { listOf } from '../base/std/list-of.ts'

/** A reason against a migration. Each kind has its own id, which tests and people use. */
export interface Finding {
  readonly id: FindingId
  /** A sentence that names the object with the problem. */
  readonly text: string
  /** The way to solve the problem. */
  readonly todo: string
  /**
   * `refuse`: nothing is created. `warn`: nobody could be asked, so a person must know about it.
   */
  readonly severity: 'refuse' | 'warn'
}

export type FindingId =
  | 'source-missing'
  | 'source-volume'
  | 'source-twice'
  | 'node-count'
  | 'ring-larger'
  | 'identity-unknown'
  | 'different-clusters'
  | 'cluster-name'
  | 'datacenter'
  | 'rack'
  | 'claim-exists'
  | 'template-name'
  | 'claim-too-large'
  | 'zone-without-nodes'
  | 'csi-driver'
  | 'volume-absent'
  | 'volume-no-affinity'
  | 'volume-wrong-zone'
  | 'volume-deleted-with-claim'
  | 'volume-attached'
  | 'volume-before-drain'
  | 'volume-origin-unknown'
  | 'volume-untagged'
  | 'volume-of-source'
  | 'volumes-swapped'
  | 'volume-of-other-template'
  | 'snapshot-missing'
  | 'snapshots-apart'
  | 'copied-before'
  | 'snapshots-given'
  | 'undrained'
  | 'unasked'
  | 'given-before'
  | 'kms-key'
  | 'driver-kms-key'
  | 'source-layout'
  | 'ring-changing'
  | 'data-path'
  | 'fs-type'
  | 'num-tokens'
  | 'partitioner'
  | 'version'
  | 'unprotected'
  | 'seeds'
  | 'pod-start'
  | 'set-exists'
  | 'stand-ins-left'
  | 'permission'
  | 'unread'
  | 'too-many-tags'
  | 'volume-refused'
  | 'target'
  | 'manifests'
  | 'no-room'
  | 'untried'

/** A finding that prevents the migration: nothing is created. */
export function refuse(id: FindingId, text: string, todo: string): Finding {
  return { id, text, todo, severity: 'refuse' }
}

export function warn(id: FindingId, text: string, todo: string): Finding {
  return { id, text, todo, severity: 'warn' }
}

/**
 * Judges each node, and merges the findings that differ only in the node.
 *
 * @param judge writes `who` where a finding names the instances
 */
export function forNodes<T extends { readonly node: { readonly instanceId: string } }>(
  all: readonly T[],
  judge: (one: T, who: string) => readonly (Finding | undefined)[],
): Finding[] {
  const who = '\0'
  const merged = new Map<string, { finding: Finding; ids: string[] }>()
  for (const one of all) {
    for (const finding of judge(one, who).filter((found) => found !== undefined)) {
      const key = JSON.stringify(finding)
      merged.set(key, { finding, ids: [...(merged.get(key)?.ids ?? []), one.node.instanceId] })
    }
  }
  return Array.from(merged.values(), ({ finding, ids }) => ({
    ...finding,
    text: finding.text.replace(who, listOf(ids)),
  }))
}
