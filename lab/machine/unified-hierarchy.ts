import { access, constants, mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { codeOf, messageOf } from '../std/error-facts.ts'
import { LabError } from '../std/lab-error.ts'
import { PRIVILEGED } from '../std/other-ways.ts'
import { until } from '../std/until.ts'
import type { HeldIo } from '../ec2/backend.ts'
import {
  type CgroupHierarchy,
  processesBelow,
  removeFolders,
  writeIfThere,
} from './cgroup-folders.ts'

/**
 * Controllers that a machine needs. runc sets limits in the first three, and the kubelet refuses a
 * root that lacks one of the host's controllers (pkg/kubelet/cm/cgroup_v2_manager_linux.go,
 * Validate).
 */
const NEEDED = ['cpu', 'memory', 'pids', 'cpuset'] as const
const WANTED = [...NEEDED, 'io', 'hugetlb'] as const

/**
 * Name of the child of a machine's cgroup that contains its init and services. A cgroup that hands
 * controllers to its children can't contain processes itself (the kernel's cgroup-v2.rst, "No
 * Internal Process Constraint"). The pods' cgroups are the other children.
 */
export const SYSTEM_LEAF = 'system'

/** For the same reason, the processes of a container move into this child of its cgroup. */
const CONTAINER_LEAF = 'container'

/** The top of a unified hierarchy, as this mount namespace sees it. */
export interface UnifiedTop {
  /**
   * Controllers that the top can hand to its children; `enabled` lists those that it already does.
   */
  readonly available: readonly string[]
  readonly enabled: readonly string[]
  /** The kernel's root, which may both hold processes and hand out controllers. */
  readonly isKernelRoot: boolean
  readonly hasProcesses: boolean
  readonly isWritable: boolean
}

/** Controllers that the top must still be told to hand to its children. */
export function controllersToEnable(top: Pick<UnifiedTop, 'available' | 'enabled'>): string[] {
  return WANTED.filter((name) => top.available.includes(name) && !top.enabled.includes(name))
}

/**
 * The reason why machines can't run below this top, with a hint how to repair it; undefined if they
 * can.
 */
export function whyUnusable(top: UnifiedTop): { message: string; hint: string } | undefined {
  const missing = NEEDED.filter((name) => !top.available.includes(name))
  if (missing.length > 0) {
    return {
      message: `cgroup v2 is here without ${missing.join(', ')}`,
      hint: 'Boot without `cgroup_disable=` and `cgroup_no_v1=`. If only this container lacks them, run it with --cgroupns=host.',
    }
  }
  if (!top.isWritable) {
    return {
      message: '/sys/fs/cgroup is mounted read-only',
      hint: PRIVILEGED,
    }
  }
  return undefined
}

/**
 * Cgroup v2 without v1. A machine has one cgroup, and all its processes are in children of that
 * cgroup.
 */
export class UnifiedHierarchy implements CgroupHierarchy {
  readonly version = 2
  readonly #root: string

  constructor(root: string) {
    this.#root = root
  }

  /** Reads the current state of the top. */
  async top(): Promise<UnifiedTop> {
    const words = async (file: string) =>
      (await readFile(join(this.#root, file), 'utf8')).split(/\s+/).filter(Boolean)
    const [available, enabled, processes, isKernelRoot, isWritable] = await Promise.all([
      words('cgroup.controllers'),
      words('cgroup.subtree_control'),
      words('cgroup.procs'),
      isThere(join(this.#root, 'cgroup.type'), constants.F_OK).then((has) => !has),
      isThere(join(this.#root, 'cgroup.subtree_control'), constants.W_OK),
    ])
    return { available, enabled, isKernelRoot, isWritable, hasProcesses: processes.length > 0 }
  }

  /**
   * Moves the processes of a container out of its topmost cgroup, so that this can hand controllers
   * to machines. The container's limits still apply. The daemon can't do it, because its PID
   * namespace hides those processes.
   *
   * @throws LabError if some can't be moved
   */
  async emptyTopOfContainer(): Promise<void> {
    const { isKernelRoot, hasProcesses } = await this.top()
    if (isKernelRoot || !hasProcesses) return
    const leaf = join(this.#root, CONTAINER_LEAF)
    await mkdir(leaf, { recursive: true })
    const what = `moving this container's processes into ${leaf}`
    await until(what, { timeoutMs: 10_000, intervalMs: 10 }, async () => {
      const pids = (await readFile(join(this.#root, 'cgroup.procs'), 'utf8')).match(/\d+/g) ?? []
      for (const pid of pids) {
        await writeFile(join(leaf, 'cgroup.procs'), pid).catch((error: unknown) => {
          if (codeOf(error) !== 'ESRCH') throw error
        })
      }
      // One that was not moved yet may have started another.
      return pids.length === 0 ? true : undefined
    })
  }

  /**
   * Enables the controllers at the top, and creates the cgroup and its leaf. The cgroup itself must
   * not enable controllers yet: the machine's init is in it for a moment, while its cgroup
   * namespace is created. Controllers stay enabled at the top, because another lab may need them.
   *
   * @throws LabError if the top can't enable a controller that a machine needs.
   */
  async prepare(cgroup: string): Promise<void> {
    await this.remove(cgroup)
    for (const name of controllersToEnable(await this.top())) {
      await writeFile(join(this.#root, 'cgroup.subtree_control'), `+${name}`).catch(
        (error: unknown) => {
          if (!NEEDED.some((needed) => needed === name)) return
          throw new LabError(
            `the cgroup controller ${name} can't be enabled below ${this.#root}: ${messageOf(error)}`,
            { cause: error },
          )
        },
      )
    }
    await mkdir(join(this.#root, cgroup, SYSTEM_LEAF), { recursive: true })
  }

  async freeze(cgroup: string): Promise<void> {
    await writeFile(join(this.#root, cgroup, 'cgroup.freeze'), '1')
    await until(`freezing ${cgroup}`, { timeoutMs: 5_000, intervalMs: 5 }, async () =>
      (await this.#events(cgroup)).includes('frozen 1') ? true : undefined,
    )
  }

  async thaw(cgroup: string): Promise<void> {
    await writeFile(join(this.#root, cgroup, 'cgroup.freeze'), '0')
  }

  processesOf(cgroup: string): Promise<number[]> {
    return processesBelow(join(this.#root, cgroup))
  }

  /**
   * Sets a limit of two bytes per second, the minimum in v2. It stops everything, also in the
   * cgroups below.
   */
  async holdIo(cgroup: string, device: string, { reads, writes }: HeldIo): Promise<void> {
    const limits = `rbps=${reads ? 2 : 'max'} wbps=${writes ? 2 : 'max'}`
    await writeIfThere(join(this.#root, cgroup, 'io.max'), `${device} ${limits}`)
  }

  async remove(cgroup: string): Promise<void> {
    await removeFolders(join(this.#root, cgroup))
  }

  async named(prefix: string): Promise<string[]> {
    const names = await readdir(this.#root, { withFileTypes: true })
    return names
      .filter((entry) => entry.isDirectory() && entry.name.startsWith(prefix))
      .map(({ name }) => name)
  }

  /** Lines like `populated 0` and `frozen 1`. */
  async #events(cgroup: string): Promise<string[]> {
    return (await readFile(join(this.#root, cgroup, 'cgroup.events'), 'utf8')).split('\n')
  }
}

async function isThere(path: string, mode: number): Promise<boolean> {
  return access(path, mode).then(
    () => true,
    () => false,
  )
}
