import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PreflightError } from '../../base/model/errors.ts'
import { isAlive, ownProcessGroup, type ProcessIdentity } from '../../base/std/process-identity.ts'
import { HOW_TO_RUN } from '../../base/model/how-to-run.ts'
import { runFileSchema } from '../run/records.ts'

const LOOK_EVERY_MS = 500

/**
 * Ends this process's group soon after the supervisor has ended, even by SIGKILL. Otherwise a
 * scenario would go on, and nobody would clean up after it.
 *
 * @throws PreflightError outside of a run, or if there is no supervisor at the start
 */
export async function dieWithSupervisor(): Promise<void> {
  const dir = process.env['ZONEFALL_RUN_DIR']
  if (dir === undefined || dir === '') throw new PreflightError(HOW_TO_RUN)
  const supervisor = await readSupervisor(dir)
  if (!isAlive(supervisor)) throw new PreflightError(HOW_TO_RUN)
  setInterval(() => {
    if (isAlive(supervisor)) return
    const group = ownProcessGroup()
    process.kill(group === undefined ? process.pid : -group, 'SIGKILL')
  }, LOOK_EVERY_MS).unref()
}

/**
 * Reads the file itself, because `readRunFile` imports the cluster's client and vitest's own
 * process needs none.
 */
async function readSupervisor(dir: string): Promise<ProcessIdentity> {
  try {
    const text = await readFile(join(dir, 'run.json'), 'utf8')
    return runFileSchema.pick({ supervisor: true }).parse(JSON.parse(text)).supervisor
  } catch (error) {
    throw new PreflightError(`${dir} is not the folder of a run: its run.json can't be read.`, {
      cause: error,
      hint: HOW_TO_RUN,
    })
  }
}
