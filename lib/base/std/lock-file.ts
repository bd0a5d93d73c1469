import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { closeSync, openSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { identify, isAlive, type ProcessIdentity } from './process-identity.ts'

/** A lock held by this process until `release`; a process that dies releases its locks. */
export interface LockFile {
  readonly path: string
  release(): void
}

/** The content of a lock's file. */
export interface LockHolder {
  readonly what: string
  readonly since: string
  readonly holder: ProcessIdentity
}

/** The folder of this user's locks. */
function lockFolder(env: NodeJS.ProcessEnv = process.env): string {
  return join(env['XDG_RUNTIME_DIR'] ?? tmpdir(), `zonefall-${userInfo().uid}`, 'locks')
}

/**
 * Takes the lock named `key`, or returns its holder. It is a flock(2) on an open file, so the kernel
 * releases it when this process ends for any reason, and two processes never both take over the
 * lock of a dead one. A command sets it on a descriptor that this process shares and keeps.
 */
export async function tryLock(
  key: string,
  what: string,
  folder: string = lockFolder(),
): Promise<LockFile | LockHolder> {
  await mkdir(folder, { recursive: true, mode: 0o700 })
  const path = join(folder, `${createHash('sha256').update(key).digest('hex').slice(0, 16)}.lock`)
  const holder = identify()
  if (!holder) throw new Error('Neither /proc nor ps knows this process.')
  const mine: LockHolder = { what, since: new Date().toISOString(), holder }
  // A plain descriptor: a FileHandle that nobody refers to is closed, and the lock with it.
  const descriptor = openSync(path, 'a+')
  let isKept = false
  try {
    // Several attempts, because a new holder writes its name only after it has the lock.
    for (let attempt = 0; attempt < 50; attempt += 1) {
      if (flock(descriptor)) {
        await writeFile(path, JSON.stringify(mine))
        isKept = true
        return { path, release: () => closeSync(descriptor) }
      }
      const other = await readHolder(path)
      if (other && isAlive(other.holder)) return other
      await setTimeout(20)
    }
    throw new Error(`Another process has locked ${path}, but the file doesn't name it.`)
  } finally {
    if (!isKept) closeSync(descriptor)
  }
}

/** Commands that lock their input, or exit with 1. macOS has no `flock`, but it has Perl. */
const LOCKERS = [
  ['flock', '-x', '-n', '0'],
  ['perl', '-MFcntl=:flock', '-e', 'exit !flock(STDIN, LOCK_EX | LOCK_NB)'],
] as const

/** True if the open file was locked, false if another process has locked it. */
function flock(descriptor: number): boolean {
  for (const [program, ...args] of LOCKERS) {
    const { status } = spawnSync(program, args, { stdio: [descriptor, 'ignore', 'ignore'] })
    if (status === 0 || status === 1) return status === 0
  }
  throw new Error('A lock needs flock or perl on the PATH; install one of them.')
}

/** Whether `tryLock` got the lock. */
export function isLocked(answer: LockFile | LockHolder): answer is LockFile {
  return 'release' in answer
}

async function readHolder(path: string): Promise<LockHolder | undefined> {
  try {
    const value: unknown = JSON.parse(await readFile(path, 'utf8'))
    return isHolder(value) ? value : undefined
  } catch {
    return undefined
  }
}

function isHolder(value: unknown): value is LockHolder {
  if (typeof value !== 'object' || value === null || !('holder' in value)) return false
  const { holder } = value
  return (
    typeof holder === 'object' &&
    holder !== null &&
    'pid' in holder &&
    'startTicks' in holder &&
    'bootId' in holder &&
    'what' in value &&
    'since' in value
  )
}
