import {
  declarationOf,
  type FaultDeclaration,
  type FaultName,
} from '../../base/model/built-in-faults.ts'

/** Where a zone's client runs. */
export interface ClientPlace {
  readonly zone: string
  /** That of its first pod, which sends the logged load. */
  readonly node: string | undefined
  /** Those of the pods that send only background load, in the order of their parts. */
  readonly laterNodes?: readonly (string | undefined)[]
}

/** What a fault's record says about the clients that it hits. */
export interface FaultReach {
  readonly name: FaultName
  readonly touches: readonly string[]
}

/**
 * What a fault does to a client's pod: it takes its `zone` away, ends it for good with its `nodes`, or puts it in a
 * `sick-zone`. A pod that it spares must be served.
 */
export function hitOf(
  { name, touches }: FaultReach,
  { zone, node: first, laterNodes = [] }: ClientPlace,
  part: number = 0,
): Exclude<FaultDeclaration['breaks'], 'other'> | undefined {
  const { breaks, sparesClients } = declarationOf(name)
  const node = [first, ...laterNodes][part]
  const isTouched = touches.includes(`zone/${zone}`) || touches.includes(`node/${node}`)
  return isTouched && breaks !== 'other' && !sparesClients ? breaks : undefined
}

/** Whether a fault ends some of a zone's pods and spares others. The load of that zone then still counts. */
export function splitsZone(fault: FaultReach, place: ClientPlace): boolean {
  const length = 1 + (place.laterNodes?.length ?? 0)
  const hits = Array.from({ length }, (_, part) => hitOf(fault, place, part))
  return hits.includes('nodes') && hits.includes(undefined)
}
