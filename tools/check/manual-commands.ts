import type { Command } from 'commander'
import { program as labProgram } from '../../lab/cli/main.ts'
import { messageOf } from '../../lib/base/std/message-of.ts'
import { makeProgram } from '../../lib/cli/program.ts'

/** Files with command lines that people type or machines run. */
export const HAS_COMMANDS = /\.md$|^docs\/.*\.ya?ml$/

/** The command line follows the call, up to the shell's next operator or the end of a sentence. */
const CALL = /\b(?:npx zonefall|npm test --)(?=[ \t])((?:"\$\w+"|(?!\b\. )[^`#|;&)<>"])*)/g
/** A word in capitals or a variable stands for what the reader fills in. */
const PLACEHOLDER = /\$|…|^[A-Z_]+$/

export interface ManualCommand {
  readonly line: number
  /** The arguments of `zonefall`. */
  readonly words: readonly string[]
}

/** The zonefall commands in a text. A line that ends in `\` continues in the next. */
export function commandsIn(text: string): ManualCommand[] {
  const lines = text.split('\n')
  return lines.flatMap((line, index) => {
    const whole = line.endsWith('\\') ? `${line.slice(0, -1)} ${lines[index + 1] ?? ''}` : line
    return [...whole.matchAll(CALL)].flatMap(([call, rest = '']) => {
      const typed = rest.split(/\s+/).filter((word) => word !== '')
      const words = call.startsWith('npm test') ? ['run', ...typed] : typed
      // This leaves out `npx zonefall --help`, and a placeholder like `COMMAND`.
      return /^[a-z]/.test(words[0] ?? '') ? [{ line: index + 1, words }] : []
    })
  })
}

/**
 * Gives a command line to the real parser, and runs nothing.
 *
 * @returns the parser's complaint. With a placeholder, only an unknown command or option counts
 */
export function parserFault(words: readonly string[]): string | undefined {
  const [name, ...rest] = words
  const command =
    name === 'lab' ? labProgram : makeProgram().commands.find((one) => one.name() === name)
  if (!command) return `unknown command '${name}'`
  // The hooks of the whole program would load the settings.
  command.parent = null
  disarm(command)
  const isWhole = !rest.some((word) => PLACEHOLDER.test(word))
  try {
    command.parse(rest, { from: 'user' })
    return undefined
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : ''
    const counts = isWhole
      ? !code.startsWith('commander.help')
      : code.startsWith('commander.unknown')
    return counts
      ? messageOf(error)
          .replace(/^error: /, '')
          .split('\n')[0]
      : undefined
  }
}

function disarm(command: Command): void {
  const nothing = (): void => undefined
  command.exitOverride().configureOutput({ writeOut: nothing, writeErr: nothing })
  if (command.commands.length === 0) command.action(nothing)
  command.commands.forEach(disarm)
}
