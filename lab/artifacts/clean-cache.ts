import { existsSync } from 'node:fs'
import { readdir, rm } from 'node:fs/promises'
import { basename, join, sep } from 'node:path'

import { LabRefusal } from '../std/lab-error.ts'
import { lock } from '../std/lock.ts'
import type { Cache } from './cache.ts'
import { artifactsInUse } from './in-use.ts'

/**
 * Removes the artifacts of all versions, the build tools with their caches, and loaded images. The
 * folder itself stays, because it may be a link or a mount point.
 * @throws LabRefusal while a lab or a build uses the cache
 */
export async function cleanCache({ root }: Cache): Promise<void> {
  if ((await artifactsInUse()).some((path) => path.startsWith(root + sep))) {
    throw new LabRefusal(`a running lab uses ${root}`, {
      hint: 'Take it down first: `npx zonefall lab down`.',
    })
  }
  await using locks = new AsyncDisposableStack()
  for (const path of await pathsIn(join(root, 'locks'))) {
    const onWait = (): never => {
      throw new LabRefusal(`another process is working on ${basename(path)}`, {
        hint: 'Try again when it has ended.',
      })
    }
    locks.use(await lock(path, { timeoutMs: 0, onWait }))
  }
  // Seals go first, so that a partly removed artifact never counts as complete. Locks go last.
  const rank = (path: string): number =>
    path.endsWith('.json') ? 0 : basename(path) === 'locks' ? 2 : 1
  for (const path of (await pathsIn(root)).sort((a, b) => rank(a) - rank(b))) {
    await rm(path, { recursive: true, force: true })
  }
}

async function pathsIn(folder: string): Promise<string[]> {
  return existsSync(folder) ? (await readdir(folder)).map((name) => join(folder, name)) : []
}
