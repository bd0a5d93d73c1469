import { INTERRUPT_CODES } from '../../lib/base/model/summary.ts'
import { giveToSudoUserAtExit } from '../../lib/base/std/give-to-sudo-user.ts'

/** A mistake of the person who called a tool. */
export class UsageError extends Error {}

/** Runs a tool, and sets the exit code: that of a signal, 3 for a `UsageError`, or the tool's own. */
export async function runTool(main: (interrupted: AbortSignal) => Promise<number>): Promise<void> {
  giveToSudoUserAtExit()
  const interrupted = new AbortController()
  for (const [name, code] of Object.entries(INTERRUPT_CODES)) {
    process.on(name, () => {
      process.exitCode = code
      interrupted.abort()
    })
  }
  try {
    const code = await main(interrupted.signal)
    process.exitCode ??= code
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    console.error(`error: ${error.message}`)
    process.exitCode = 3
  }
}
