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
    const stat = readOrEmpty(`/proc/${pid}/stat`)
    // The name in parentheses may hold anything. The third field of proc(5) follows it.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    const { 0: state = '', 2: group, 19: start } = fields
    return start === undefined
      ? undefined
      : { start, group: Number(group), isZombie: /[ZX]/.test(state) }
  },
  // A zombie's environment is empty.
  withEnv: (entry) =>
    readdirSync('/proc')
      .map(Number)
      .filter(
        (pid) =>
          Number.isInteger(pid) && readOrEmpty(`/proc/${pid}/environ`).split('\0').includes(entry),
      ),
  bootId: () => readOrEmpty('/proc/sys/kernel/random/boot_id').trim(),
  pidNamespace: () => readlinkSync('/proc/self/ns/pid'),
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

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
