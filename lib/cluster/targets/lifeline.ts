import { execFileSync } from 'node:child_process'
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A pipe that shows another process whether this one still runs. */
export interface Lifeline {
  /**
   * The end for the other process. It sees the pipe close when this process releases the lifeline or
   * dies.
   */
  readonly readEnd: number
  /** Closes this process's copy of the read end, once the other process has its own. */
  handedOver(): void
  /** Closes the pipe; idempotent. */
  release(): void
}

/**
 * Makes a lifeline. A child's `stdin` pipe can't be used: Node closes it when the child ends, but the
 * child's own child must be tied. So this is a named pipe whose name is deleted at once. Node opens
 * files close-on-exec, so no other child holds its write end.
 */
export function makeLifeline(): Lifeline {
  const folder = mkdtempSync(join(tmpdir(), 'zonefall-lifeline-'))
  const path = join(folder, 'lifeline')
  try {
    execFileSync('mkfifo', ['-m', '600', path])
    // Read and write, because opening it only for writing would wait for a reader.
    const writeEnd = openSync(path, constants.O_RDWR)
    const readEnd = openSync(path, constants.O_RDONLY)
    const open = new Set([readEnd, writeEnd])
    const close = (fd: number): void => {
      if (open.delete(fd)) closeSync(fd)
    }
    return {
      readEnd,
      handedOver: () => close(readEnd),
      release: () => {
        close(readEnd)
        close(writeEnd)
      },
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
