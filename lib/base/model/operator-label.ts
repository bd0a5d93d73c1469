/**
 * Marks the pods of an operator. Its value is the namespace of the databases that need them.
 * `--operator` sets it, and users set it on an operator that zonefall doesn't find by itself.
 */
export const OPERATOR_LABEL = 'zonefall.io/operator-for'

export function isOperatorPod(pod: {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> }
}): boolean {
  return pod.metadata?.labels?.[OPERATOR_LABEL] !== undefined
}
