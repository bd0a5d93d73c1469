import { resolve } from 'node:path'
import { type Command, CommanderError } from 'commander'
import { InterruptedError } from '../runner/supervisor/interrupts.ts'
import { CleanupError, PreflightError, ZonefallError } from '../base/model/errors.ts'
import { type ExitCode, INTERRUPT_CODES } from '../base/model/summary.ts'
import { hideSecrets } from '../base/std/known-secrets.ts'
import { messageOf } from '../base/std/message-of.ts'
import { giveToSudoUser } from './give-to-sudo-user.ts'
import { readHabits } from './habits.ts'
import { makeProgram } from './program.ts'

/** Runs the command that the process was given, and sets its exit code. */
export async function start(): Promise<void> {
  // If the terminal or a reader is gone, the process must still undo its changes.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined)
  try {
    const program = makeProgram().hook('preAction', (_program, command) => giveReports(command))
    await program.parseAsync(readHabits(program, process.argv.slice(2)), { from: 'user' })
  } catch (error) {
    // Commander has already printed its message.
    process.exitCode =
      error instanceof CommanderError ? (error.exitCode === 0 ? 0 : 3) : reportError(error)
  }
}

function giveReports(command: Command): void {
  const out: unknown = command.getOptionValue('out')
  if (typeof out !== 'string') return
  const give = giveToSudoUser(resolve(out))
  process.once('exit', () => {
    try {
      give()
    } catch (error) {
      console.error(`note: The reports still belong to root: ${messageOf(error)}`)
    }
  })
}

/** The exit code of a command that ended with an error. */
function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof PreflightError) return 3
  if (error instanceof CleanupError) return 4
  if (error instanceof InterruptedError) {
    return INTERRUPT_CODES[error.reason === 'time-limit' ? 'SIGINT' : error.reason]
  }
  return 5
}

/** Prints the error and its remedy on stderr, and returns the exit code. */
function reportError(error: unknown): ExitCode {
  console.error(hideSecrets(describeError(error)))
  return exitCodeOf(error)
}

/**
 * One sentence with its cause, and the hint below. For a defect of zonefall itself, also the stack.
 */
function describeError(error: unknown): string {
  if (error instanceof InterruptedError) return sentence(error.message)
  if (error instanceof ZonefallError) {
    const cause = error.cause instanceof Error ? ` (${error.cause.message.split('\n')[0]})` : ''
    const repeats = error.cause instanceof Error && error.message.includes(error.cause.message)
    const hint = error.hint === undefined || error.hint === '' ? '' : `\n  ${error.hint}`
    return `error: ${error.message}${repeats ? '' : cause}${hint}`
  }
  return `error: zonefall itself broke: ${error instanceof Error ? error.stack : String(error)}`
}

function sentence(text: string): string {
  const capital = text.charAt(0).toUpperCase() + text.slice(1)
  return capital.endsWith('.') ? capital : `${capital}.`
}
