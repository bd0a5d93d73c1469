import { PreflightError } from '../../base/model/errors.ts'
import { isLocked, type LockFile, tryLock } from '../../base/std/lock-file.ts'
import type { Target } from '../../cluster/targets/target.ts'

/**
 * A lab needs a lock on this machine, because it can't have a Lease while it boots.
 *
 * @throws PreflightError that names the run which has it
 */
export async function lockLab(target: Target, what: string): Promise<LockFile> {
  const lock = await tryLock(target.lockKey, what)
  if (isLocked(lock)) return lock
  throw new PreflightError(
    `Another run is using this lab: ${lock.what}, process ${lock.holder.pid}, since ${lock.since}.`,
    { hint: `Wait for it, or stop it with: kill -INT ${lock.holder.pid}` },
  )
}
