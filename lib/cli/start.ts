import { CommanderError } from 'commander'
import { giveToSudoUserAtExit } from '../base/std/give-to-sudo-user.ts'
import { addPublicName } from '../base/std/known-secrets.ts'
import { redactTerminal } from '../base/std/redact.ts'
import { forgetLatest } from './forget-latest.ts'
import { readHabits } from './habits.ts'
import { makeProgram } from './program.ts'

/** Runs the command that the process was given, and sets its exit code. */
export async function start(): Promise<void> {
  // The hints repeat these words.
  for (const word of process.argv.slice(2)) addPublicName(word)
  redactTerminal()
  try {
    forgetLatest(process.argv.slice(2))
    const program = makeProgram().hook('preAction', (_program, command) => {
      giveToSudoUserAtExit(() => Object.values(command.opts()))
    })
    await program.parseAsync(readHabits(program, process.argv.slice(2)), { from: 'user' })
  } catch (error) {
    // Commander has already printed its message.
    if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 3
    else process.exitCode = (await import('./report-error.ts')).reportError(error)
  }
}
