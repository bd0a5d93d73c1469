import type { OperationRecord } from '../../../base/model/operation.ts'
import type { Phase } from '../phases.ts'
import { record } from './records.ts'

type Kind = 'write' | 'read'
/** How an operation differs from a prompt answer. With `none`, it is not even due. */
type Fate = Partial<OperationRecord> | 'none'
export type Change = (second: number, kind: Kind, zone: string) => Fate | undefined

export const FAILS = { outcome: 'fail', error: 'Refused' } as const

/** A phase whose ends are given in seconds. */
export function phase(name: string, from: number, until: number, rest?: Partial<Phase>): Phase {
  const fromNs = from * 1e9
  return {
    name,
    fromNs,
    untilNs: until * 1e9,
    ...(name !== 'before' && { faults: [1] }),
    ...(name === 'during' && { seenNs: [fromNs] }),
    ...rest,
  }
}

export const ONE_FAULT: readonly Phase[] = [
  phase('before', 0, 10),
  phase('during', 10, 20),
  phase('recovering', 20, 22),
  phase('after', 22, 30),
]

/** Changes what is due in these seconds: by default the writes and reads of zone a. */
export function where(
  from: number,
  until: number,
  fate: Fate | ((second: number) => Fate),
  only: { readonly kind?: Kind; readonly zone?: string } = {},
): Change {
  return (second, kind, zone) => {
    const isMeant = kind === (only.kind ?? kind) && zone === (only.zone ?? 'a')
    if (!isMeant || second < from || second >= until) return undefined
    return typeof fate === 'function' ? fate(second) : fate
  }
}

/** An answer that takes so many seconds. */
export function taking(seconds: number): (second: number) => Partial<OperationRecord> {
  return (second) => ({ doneNs: (second + seconds) * 1e9 })
}

/** Zones a and b each send two writes and two reads a second, for 32 s. The first change that applies counts. */
export function mixedLoad(...changes: readonly Change[]): OperationRecord[] {
  const seconds = Array.from({ length: 64 }, (_, index) => index / 2)
  return ['a', 'b'].flatMap((zone) =>
    (['write', 'read'] as const).flatMap((kind) =>
      seconds.flatMap((second) => {
        const fate = changes.map((change) => change(second, kind, zone)).find(Boolean)
        const sentNs = second * 1e9
        return fate === 'none' ? [] : record({ zone, kind, sentNs, doneNs: sentNs + 1e7, ...fate })
      }),
    ),
  )
}
