import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Run } from './run.ts'
import { isErrno } from '../../base/std/errno.ts'
import { messageOf } from '../../base/std/message-of.ts'

const FILE = 'stopped.txt'

/**
 * Prevents all processes of a run from starting another scenario, because that would do harm.
 *
 * @param why one sentence, which becomes the reason of each scenario that doesn't start
 */
export function stopRun({ dir }: Pick<Run, 'dir'>, why: string): void {
  writeFileSync(join(dir, FILE), why)
}

/** Why no further scenario may begin; undefined if they may. */
export function whyStopped({ dir }: Pick<Run, 'dir'>): string | undefined {
  try {
    return readFileSync(join(dir, FILE), 'utf8')
  } catch (error) {
    return isErrno(error, 'ENOENT') ? undefined : `${FILE} can't be read: ${messageOf(error)}`
  }
}
