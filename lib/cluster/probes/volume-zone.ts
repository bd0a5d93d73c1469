import type { V1CSINode, V1Node, V1StorageClass } from '@kubernetes/client-node'
import { isZoneKey } from '../kube/volume-affinity.ts'
import { driverOfClass } from '../kube/volume-source.ts'

/** The objects that the external-provisioner reads when it chooses a zone for a claim. */
export interface ProvisionerView {
  readonly storageClass: V1StorageClass
  readonly csiNodes: readonly V1CSINode[]
  readonly nodes: readonly V1Node[]
}

/** The predicted zone for a claim, or the reason why there is no prediction. */
export type ZonePrediction =
  | { readonly claim: string; readonly zone: string; readonly why: string }
  | { readonly claim: string; readonly zone: undefined; readonly why: string }

/** One possible place of a volume: keys and values, sorted by key. */
type Term = readonly (readonly [key: string, value: string])[]

/**
 * Predicts the zone in which the external-provisioner will ask for a claim's volume. It follows
 * `GenerateAccessibilityRequirements` in external-provisioner v6.3 (pkg/controller/topology.go).
 * That function collects the distinct sorted topology terms of all nodes with the driver's topology
 * keys, even of cordoned and unready ones. If the class has `allowedTopologies`, it uses those
 * instead. It prefers the term at (FNV-1 of the StatefulSet's name + ordinal) modulo the number of
 * terms.
 *
 * Only for `Immediate` binding. Otherwise the volume is in the zone of the node that the scheduler
 * picks.
 */
export function predictZone(claim: string, view: ProvisionerView): ZonePrediction {
  const { storageClass } = view
  if (storageClass.volumeBindingMode === 'WaitForFirstConsumer') {
    return { claim, zone: undefined, why: 'the scheduler picks the node first' }
  }
  const terms = requisiteTerms(view)
  if (terms.length === 0) {
    return { claim, zone: undefined, why: `no node has registered ${storageClass.provisioner}` }
  }
  const { hash, ordinal } = hashClaim(claim)
  // The sum is a uint32 there, and wraps.
  const index = ((hash + ordinal) >>> 0) % terms.length
  const zone = terms[index]?.find(([key]) => isZoneKey(key))?.[1]
  if (zone === undefined) {
    return { claim, zone, why: `${storageClass.provisioner} knows no zones` }
  }
  return {
    claim,
    zone,
    why: `(${hash} + ${ordinal}) mod ${terms.length} = ${index}, counting from 0`,
  }
}

/**
 * The hash and the ordinal for a claim's name. For `cassandra-data-cassandra-1`, it hashes
 * `cassandra`, the part between the last two dashes, and the ordinal is 1. A name that doesn't end
 * in a number is hashed whole.
 */
export function hashClaim(claim: string): { hash: number; ordinal: number } {
  const match = /^(.*)-(\d+)$/s.exec(claim)
  const ordinal = Number(match?.[2] ?? Number.NaN)
  // Go parses the number as a uint32, and a larger one doesn't count as a number.
  if (!match || ordinal > 0xffff_ffff) return { hash: fnv1(claim), ordinal: 0 }
  const base = match[1] ?? ''
  return { hash: fnv1(base.slice(base.lastIndexOf('-') + 1)), ordinal }
}

/** FNV-1 of 32 bits over a text's UTF-8 (not FNV-1a: multiply first). */
export function fnv1(text: string): number {
  let hash = 0x811c_9dc5
  for (const byte of Buffer.from(text, 'utf8')) {
    hash = Math.imul(hash, 0x0100_0193)
    hash = (hash ^ byte) >>> 0
  }
  return hash >>> 0
}

function requisiteTerms({ storageClass, csiNodes, nodes }: ProvisionerView): Term[] {
  const allowed = storageClass.allowedTopologies ?? []
  if (allowed.length > 0) {
    return distinctSorted(
      allowed.flatMap(({ matchLabelExpressions = [] }) =>
        matchLabelExpressions.reduce<Term[]>(
          (terms, { key, values }) =>
            values.flatMap((value) =>
              (terms.length === 0 ? [[]] : terms).map((term): Term => [...term, [key, value]]),
            ),
          [],
        ),
      ),
    )
  }
  // The provisioner takes the keys of the first node that has any; a driver has the same keys
  // everywhere.
  const keys = csiNodes
    .flatMap(({ spec }) => spec.drivers)
    .find(
      ({ name, topologyKeys }) => name === driverOfClass(storageClass) && topologyKeys?.length,
    )?.topologyKeys
  if (!keys) return []
  return distinctSorted(
    nodes.flatMap((node) => {
      const labels = node.metadata?.labels ?? {}
      const term = keys.map((key): [string, string | undefined] => [key, labels[key]])
      return term.every((pair): pair is [string, string] => pair[1] !== undefined) ? [term] : []
    }),
  )
}

function distinctSorted(terms: readonly Term[]): Term[] {
  const sorted = terms
    .map((term) => term.toSorted(([a, x], [b, y]) => compareBytes(a, b) || compareBytes(x, y)))
    .toSorted(compareTerms)
  return sorted.filter((term, i) => i === 0 || compareTerms(term, sorted[i - 1] ?? []) !== 0)
}

function compareTerms(a: Term, b: Term): number {
  if (a.length !== b.length) return a.length - b.length
  for (const [i, [key, value]] of a.entries()) {
    const [otherKey, otherValue] = b[i] ?? ['', '']
    const order = compareBytes(key, otherKey) || compareBytes(value, otherValue)
    if (order !== 0) return order
  }
  return 0
}

/** Go compares bytes, not letters by the rules of a language. */
function compareBytes(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b))
}
