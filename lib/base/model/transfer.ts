/** A step in moving a database's rows to another place. */
export interface TransferStage {
  /** The action: `copy over HTTPS`. */
  readonly what: string
  readonly ms: number
  /** Whether the step takes longer for more data. If not, it takes the same time for any size. */
  readonly grows: boolean
}

/** One way to move rows to another place, measured with a sample. */
export interface Transfer {
  /** `sstableloader over the network` */
  readonly name: string
  /** Size of the sample on one machine. */
  readonly bytes: number
  readonly stages: readonly TransferStage[]
}

/** Duration of all stages together, in milliseconds. */
export function transferMs({ stages }: Pick<Transfer, 'stages'>): number {
  return stages.reduce((sum, { ms }) => sum + ms, 0)
}

/**
 * Bytes per second, over the stages that take longer for more bytes. Undefined if there are no such
 * stages. The other stages are left out: in a small sample, they would make each byte look slow.
 */
export function transferRate({ bytes, stages }: Transfer): number | undefined {
  const growingMs = transferMs({ stages: stages.filter(({ grows }) => grows) })
  return growingMs > 0 ? (bytes / growingMs) * 1000 : undefined
}

/** Expected duration for so many bytes at the rate of the sample, in milliseconds. */
export function extrapolatedMs(transfer: Transfer, bytes: number): number {
  const fixedMs = transferMs({ stages: transfer.stages.filter(({ grows }) => !grows) })
  const rate = transferRate(transfer)
  return fixedMs + (rate === undefined ? 0 : (bytes / rate) * 1000)
}
