/** A database is filled in blocks of rows, each of which one statement writes or reads. */
export const ROW_BYTES = 1024
export const ROWS_IN_A_BLOCK = 1024
export const BLOCK_BYTES = ROW_BYTES * ROWS_IN_A_BLOCK

export const SIZE_EXPECTED = 'must be a size like 500Mi, 2Gi or 2G, and at least 1Mi'

/**
 * The bytes of a size as Kubernetes or our reports write it: `2Gi`, `2G`, `2.0 GiB`. Undefined for any other
 * text, and for less than a block.
 */
export function parseSize(text: string): number | undefined {
  const [, amount, unit = '', binary] = /^(\d+(?:\.\d+)?) ?([kKMGT])(i?)B?$/.exec(text) ?? []
  const power = 1 + 'KMGT'.indexOf(unit.toUpperCase())
  const bytes = Math.round(Number(amount) * (binary ? 1024 : 1000) ** power)
  return bytes >= BLOCK_BYTES ? bytes : undefined
}

/** `512 MiB`, `2.3 GiB` */
export function sizeText(bytes: number): string {
  const mib = Math.ceil(bytes / 2 ** 20)
  if (mib < 1024) return `${mib} MiB`
  return mib < 2 ** 20 ? `${(mib / 1024).toFixed(1)} GiB` : `${(mib / 2 ** 20).toFixed(1)} TiB`
}

/** A driver's table for the rows that fill a database. */
export interface Filler {
  /** Removes the seal of an earlier fill, and its rows unless `write` replaces them. `setUp` has run before. */
  reset(): Promise<void>
  /** @param isRepeated set if an earlier try may have stored some of the rows */
  write(block: number, rows: readonly Buffer[], isRepeated: boolean): Promise<void>
  /** The latest state of a block's rows, by their positions in it. */
  read(block: number): Promise<ReadonlyMap<number, Buffer>>
}

/** What a search has found of the filled rows. */
export interface FilledRows {
  readonly count: number
  /** Those that were read. The time may allow only a sample. */
  readonly checked: number
  /** Those of them that are missing, or have other bytes. */
  readonly lost: number
  /** Why some that were asked for could not be read. */
  readonly problem?: string
}
