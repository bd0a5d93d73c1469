import { CommanderError } from 'commander'
import { beginCommand } from '../base/std/command-state.ts'
import { giveToSudoUserAtExit } from '../base/std/give-to-sudo-user.ts'
import { addPublicName } from '../base/std/known-secrets.ts'
import { redactTerminal } from '../base/std/redact.ts'
import { forgetLatest } from './forget-latest.ts'
import { readHabits } from './habits.ts'
import { makeProgram } from './program.ts'

/** Runs the command that the process was given, and sets its exit code. */
export async function start(): Promise<void> {
  redactTerminal()
  process.exitCode = await main(process.argv.slice(2))
}

/** Runs a command, and returns its exit code. A process may call this again once it has returned. */
export async function main(argv: readonly string[]): Promise<number> {
  beginCommand()
  process.exitCode = 0
  // The hints repeat these words.
  for (const word of argv) addPublicName(word)
  try {
    forgetLatest(argv)
    const program = makeProgram().hook('preAction', (_program, command) => {
      giveToSudoUserAtExit(() => Object.values(command.opts()))
    })
    await program.parseAsync(readHabits(program, argv), { from: 'user' })
    return process.exitCode
  } catch (error) {
    // Commander has already printed its message.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 3
    return (await import('./report-error.ts')).reportError(error)
  }
}
