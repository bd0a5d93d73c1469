/** The parts from which a StatefulSet makes the names of its pods and claims. */
export interface SetNames {
  readonly statefulSet: string
  /** Ordinal of its first pod: 0 unless `spec.ordinals.start` says otherwise. */
  readonly firstOrdinal: number
}

/** Name of a StatefulSet's pod. The first pod has index 0. */
export function podNameOf({ statefulSet, firstOrdinal }: SetNames, index: number): string {
  return `${statefulSet}-${firstOrdinal + index}`
}

/**
 * Name of the claim that this pod gets from a claim template. An operator may have another rule: its
 * templates have a `*` in place of the pod's name, which no template of a StatefulSet can have.
 */
export function claimNameOf(set: SetNames, template: string, index: number): string {
  const pod = podNameOf(set, index)
  return template.includes('*') ? template.replace('*', pod) : `${template}-${pod}`
}
