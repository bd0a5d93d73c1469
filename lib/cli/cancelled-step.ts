import { readlinkSync } from 'node:fs'
import { type ProcessIdentity, identify, isAlive } from '../base/std/process-identity.ts'
import { readOrEmpty, statFields } from '../base/std/process-table.ts'

const CHECK_MS = 500

/** A process that can't end before its child, unless it is killed. */
interface Waiting {
  readonly shell: ProcessIdentity
  readonly child: ProcessIdentity
}

/**
 * Turns the cancelling of a CI step into a SIGTERM for this process. GitHub's runner signals only the
 * step's shell, which ends without passing that on. Only a shell that was waiting for nothing but
 * this command counts, so a command in the background outlives its step. It needs Linux.
 */
export function endWithCancelledStep(): void {
  if (['', 'false', '0'].includes(process.env['CI'] ?? '')) return
  let waiting = waitingAncestors()
  const check = setInterval(() => {
    // In this order: if the child ends first, the shell's end is a normal one.
    if (waiting.some(({ shell, child }) => !isAlive(shell) && isAlive(child))) {
      clearInterval(check)
      process.kill(process.pid, 'SIGTERM')
      return
    }
    // A shell that has died since the check above must still be found by the next one.
    const next = waitingAncestors()
    waiting = [...next, ...waiting.filter(({ shell }) => !isAlive(shell))]
  }, CHECK_MS).unref()
}

/** The search ends at the session, because `setsid` asks to be left alone. */
function waitingAncestors(): Waiting[] {
  const found: Waiting[] = []
  const session = sessionOf(process.pid)
  if (session === undefined) return found
  let [pid, parent] = [process.pid, process.ppid]
  while (parent > 1 && sessionOf(parent) === session) {
    const [shell, child] = [identify(parent), identify(pid)]
    if (shell && child && waitsOnlyFor(parent, pid)) found.push({ shell, child })
    pid = parent
    parent = Number(statFields(pid)[1])
  }
  return found
}

function sessionOf(pid: number): string | undefined {
  return statFields(pid)[3]
}

/** A command that reads the child's output, such as `tee`, belongs to the child. */
function waitsOnlyFor(parent: number, child: number): boolean {
  const output = pipeOf(child, 1)
  const hasOnlyChild = (): boolean =>
    readOrEmpty(`/proc/${parent}/task/${parent}/children`)
      .trim()
      .split(' ')
      .map(Number)
      .every((pid) => pid === child || (output !== undefined && pipeOf(pid, 0) === output))
  // Both before and after, because a script may be between two short commands.
  return hasOnlyChild() && readOrEmpty(`/proc/${parent}/wchan`) === 'do_wait' && hasOnlyChild()
}

function pipeOf(pid: number, descriptor: number): string | undefined {
  try {
    const target = readlinkSync(`/proc/${pid}/fd/${descriptor}`)
    return target.startsWith('pipe:') ? target : undefined
  } catch {
    return undefined
  }
}
