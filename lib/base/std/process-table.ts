import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'

export interface ProcessStatus {
  /** The time of its start, as one word. It is only for comparing. */
  readonly start: string
  readonly group: number
  readonly isZombie: boolean
}

/** A way to look at this machine's processes. */
export interface ProcessTable {
  /** Undefined if there is no such process. */
  status(pid: number): ProcessStatus | undefined
  /** This user's processes whose environment has the entry `NAME=value`. */
  withEnv(entry: string): number[]
  /** Unique to this boot of this machine. Empty if it is unknown. */
  bootId(): string
  pidNamespace(): string
}

export const procTable: ProcessTable = {
  status: (pid) => {
    const { 0: state = '', 2: group, 19: start } = statFields(pid)
    return start === undefined
      ? undefined
      : { start, group: Number(group), isZombie: /[ZX]/.test(state) }
  },
  // A zombie's environment is empty.
  withEnv: (entry) =>
    readdirSync('/proc')
      .map(Number)
      .filter((pid) => Number.isInteger(pid) && environmentOf(pid).includes(entry)),
  bootId: () => readOrEmpty('/proc/sys/kernel/random/boot_id').trim(),
  pidNamespace: () => readlinkSync('/proc/self/ns/pid'),
}

/** How often to look again at a process that is loading a program, and the pause before each look. */
const EXEC_WAIT = { looks: 200, pauseMs: 5 } as const

/** The entries `NAME=value` of a process. Linux shows none in the middle of `execve`, so this waits for its end. */
export function environmentOf(pid: number): string[] {
  const read = (): string => readOrEmpty(`/proc/${pid}/environ`)
  const first = read()
  if (first !== '') return first.split('\0')
  for (let look = 0; look < EXEC_WAIT.looks && isInExec(pid); look += 1) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, EXEC_WAIT.pauseMs)
  }
  return read().split('\0')
}

/** Such a process has memory, but no code yet. Zombies and the kernel's threads have neither. */
function isInExec(pid: number): boolean {
  const { 20: memorySize, 24: endOfCode } = statFields(pid)
  return memorySize !== '0' && endOfCode === '0'
}

/** The fields of /proc/PID/stat from the third on. The name before them may hold anything. */
export function statFields(pid: number): string[] {
  const stat = readOrEmpty(`/proc/${pid}/stat`)
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')
}

let bootSession: string | undefined

/** For macOS, which has no /proc. The `ps` of Linux takes the same options. */
export const psTable: ProcessTable = {
  status: (pid) => {
    const line = ps('-o', 'stat=', '-o', 'pgid=', '-o', 'lstart=', '-p', String(pid))
    const [state = '', group, ...start] = line.trim().split(/\s+/)
    return group === undefined
      ? undefined
      : { start: start.join('-'), group: Number(group), isZombie: state.startsWith('Z') }
  },
  withEnv: (entry) => {
    const pattern = new RegExp(` ${RegExp.escape(entry)}( [^ =]+=| *$)`)
    const lines = ps('xeww', '-o', 'pid=', '-o', 'command=').split('\n')
    return lines.filter((line) => pattern.test(line)).map((line) => Number.parseInt(line, 10))
  },
  bootId: () => {
    bootSession ??= String(
      spawnSync('/usr/sbin/sysctl', ['-n', 'kern.bootsessionuuid']).stdout ?? '',
    ).trim()
    return bootSession
  },
  pidNamespace: () => '',
}

export const processTable: ProcessTable = existsSync('/proc/self/stat') ? procTable : psTable

function ps(...args: readonly string[]): string {
  // Times must look the same to every process, and paths must keep their letters.
  const env = {
    PATH: process.env['PATH'],
    TZ: 'UTC',
    LC_CTYPE: process.platform === 'darwin' ? 'UTF-8' : 'C.UTF-8',
  }
  const { error, signal, stdout } = spawnSync('ps', args, {
    env,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  })
  // No answer must not be taken for "no such process".
  if (error || signal)
    throw new Error(`There is no /proc, and ps failed: ${error?.message ?? signal}`)
  return stdout
}

export function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
