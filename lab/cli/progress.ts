import type { Writable } from 'node:stream'
import type { BootEvent } from '../daemon/config.ts'

/** How often a long step says how far it is, and how often a log repeats that. */
const PROGRESS_MS = 5_000
const LOGGED_PROGRESS_MS = 60_000

/** Reports the begin and the end of `work`, and in between what `describe` says, if that changes. */
export async function longStep<T>(
  about: { readonly step: string; readonly text: string; readonly describe?: () => string },
  onEvent: (event: BootEvent) => void,
  work: () => Promise<T>,
): Promise<T> {
  const { step, text, describe } = about
  const beganAtMs = performance.now()
  let last: string | undefined
  const tell = (): void => {
    const now = describe?.()
    if (now !== undefined && now !== last) onEvent({ step, state: 'progress', text: now })
    last = now
  }
  onEvent({ step, state: 'begin', text })
  tell()
  const timer = setInterval(tell, PROGRESS_MS)
  let state: 'end' | 'fail' = 'fail'
  try {
    const result = await work()
    state = 'end'
    return result
  } finally {
    clearInterval(timer)
    onEvent({ step, state, text, elapsedMs: Math.round(performance.now() - beganAtMs) })
  }
}

/**
 * Prints each step of a boot on its own line when it ends. A terminal's last line shows what goes on
 * now. A log gets the progress of a long step once a minute.
 */
export function createProgress(
  stream: Writable & { isTTY?: boolean; columns?: number },
): (event: BootEvent) => void {
  const erase = stream.isTTY ? '\r\u001B[K' : ''
  let long: { step: string; text: string; loggedAtMs: number } | undefined
  const showLive = (text: string): void => {
    // A line that wraps could not be erased.
    if (stream.isTTY) stream.write(erase + `  …      ${text}`.slice(0, (stream.columns || 80) - 1))
  }
  return (event) => {
    if (!('step' in event)) return
    const { step, text } = event
    if (step === 'notice') stream.write(`${erase}${text}\n`)
    else if (event.state === 'begin') showLive(long?.text ?? text)
    else if (event.state === 'progress') {
      long = { loggedAtMs: -Infinity, ...long, step, text }
      showLive(text)
      if (stream.isTTY || performance.now() - long.loggedAtMs < LOGGED_PROGRESS_MS) return
      long.loggedAtMs = performance.now()
      stream.write(`  …       ${text}\n`)
    } else {
      const seconds = (event.elapsedMs / 1000).toFixed(1).padStart(6)
      stream.write(`${erase}${seconds} s  ${text}${event.state === 'end' ? '' : '  failed'}\n`)
      if (long?.step === step) long = undefined
      if (long !== undefined) showLive(long.text)
    }
  }
}
