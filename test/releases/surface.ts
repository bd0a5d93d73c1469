import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Has a folder for each release, with the runs and the consents that it wrote. */
export const RELEASED = join(import.meta.dirname, 'released')

/** What all releases offer to people and programs, one line each. The files in surface/ find the lines. */
export const SURFACE_FILE = join(RELEASED, 'surface.txt')

/** The history that a release wrote for the run in the archive of this name. */
export function historyFileOf(run: string): string {
  return run === 'whole' ? 'history.ndjson' : `history-${run}.ndjson`
}

export function releases(): string[] {
  return readdirSync(RELEASED).filter((name) => !name.endsWith('.txt'))
}

export function releasedLines(): string[] {
  return readFileSync(SURFACE_FILE, 'utf8').trim().split('\n')
}
