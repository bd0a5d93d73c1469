import type { OperationOutcome } from '../../../base/model/operation.ts'
import { ROW, type Shape } from '../packed-rows.ts'
import type { Bits } from './bits.ts'
import type { ClockMap } from './clock-map.ts'
import type { Counter } from './operation-tally.ts'

/** The process that has written some rows down. */
export interface RowSource {
  readonly pod: string
  readonly clocks: ClockMap
  readonly incarnation: number
  readonly startClockNs: number
}

/** A shape of one source, with all that its rows need. Unlike shapes, all have the same fields, so they are quick to read. */
export interface KnownShape {
  readonly number: number
  readonly shape: Shape
  readonly source: RowSource
  readonly isInsert: boolean
  readonly outcome: OperationOutcome
  readonly isSpecial: boolean
  readonly count: Counter
  readonly countAsHit: Counter
  readonly recorded: Bits
  readonly written: Bits
  /** An id's number is that of its sender plus its index. */
  readonly idBase: number
  readonly foundBases: readonly number[]
}

export function shapeAt(view: DataView, row: number, shapes: readonly KnownShape[]): KnownShape {
  const known = shapes[view.getUint32(row + ROW.shape, true)]
  if (known && view.getUint32(row + ROW.bytes, true) >= ROW.ids) return known
  throw new RangeError('A row of the background load is damaged.')
}
