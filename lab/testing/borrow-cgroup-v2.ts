import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { UnifiedHierarchy } from '../machine/unified-hierarchy.ts'
import { codeOf } from '../std/error-facts.ts'

export interface BorrowedCgroups {
  readonly root: string
  /** Disables the controllers that were enabled in the meantime. */
  readonly giveBack: () => Promise<void>
}

/**
 * The host's mount of cgroup v2. A host with v1 also mounts v2 beside it (systemd, "hybrid"). There,
 * v2 has few controllers, but all other features.
 */
export async function borrowCgroupV2(): Promise<BorrowedCgroups> {
  const mounts = (await readFile('/proc/self/mounts', 'utf8')).split('\n')
  const root = mounts.map((line) => line.split(' ')).find(([, , type]) => type === 'cgroup2')?.[1]
  if (root === undefined) throw new Error('there is no cgroup2 mount on this host')
  const hierarchy = new UnifiedHierarchy(root)
  const before = (await hierarchy.top()).enabled
  const giveBack = async (): Promise<void> => {
    for (const name of (await hierarchy.top()).enabled) {
      if (before.includes(name)) continue
      await writeFile(join(root, 'cgroup.subtree_control'), `-${name}`).catch((error: unknown) => {
        // Another cgroup of the host uses the controller by now, so it must stay enabled.
        if (codeOf(error) !== 'EBUSY') throw error
      })
    }
  }
  return { root, giveBack }
}
