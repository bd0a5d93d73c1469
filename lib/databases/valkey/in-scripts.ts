/** The directives that scripts write for Sentinel, and the commands that they send to servers. */
import { type Fact, guessed, parsed } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { writtenBy } from '../../discovery/server-config/in-text.ts'
import { SETUP_ROLES } from '../../discovery/server-config/pod-config.ts'
import { lineOf, withInputs } from '../../discovery/server-config/shell/script.ts'
import { wordsIn } from '../../discovery/server-config/shell/words.ts'
import { resolved } from '../../discovery/server-config/variables.ts'
import { VALKEY } from './settings.ts'

/** What follows `sentinel NAME`. It is certain in a file, and if a start script always prints it. */
export function sentinelDirectives(config: Configuration, name: string): Fact<string>[] {
  const directive = new RegExp(String.raw`(?<=\bsentinel ${name} ).*`, 'gi')
  const atStart = new Set(config.shellCommands('start'))
  const written = config
    .shellCommands(...SETUP_ROLES)
    .filter(({ isCall, program }) => !isCall && !/^(e?grep|test)$/.test(program))
    .flatMap((command) => {
      const isSure =
        command.isAlwaysRun &&
        atStart.has(command) &&
        /^(echo|printf|cat|tee)$/.test(command.program)
      const lines: readonly string[] = writtenBy(lineOf(command)).match(directive) ?? []
      return lines.map((line) => (isSure ? parsed : guessed)(line))
    })
  return [...config.settings(VALKEY).values(`sentinel ${name}`), ...written]
}

/** The last word of each such directive that has at least so many words, if it is a number. */
export function sentinelNumbers(
  config: Configuration,
  name: string,
  length: number,
): Fact<number>[] {
  const variables = config.scriptVariables
  return sentinelDirectives(config, name)
    .flatMap(({ value, source }) =>
      resolved(
        {
          value:
            wordsIn(value)
              .slice(length - 1)
              .at(-1) ?? '',
          source,
        },
        variables,
      ),
    )
    .flatMap(asNumber)
}

/** `sentinel monitor NAME HOST PORT QUORUM`, or the variable from which an image writes that line. */
export function quorumsOf(config: Configuration): Fact<number>[] {
  return [
    ...sentinelNumbers(config, 'monitor', 4),
    ...config.variables(/^(\w*SENTINEL_)?QUORUM$/).flatMap(asNumber),
  ]
}

function asNumber({ value, source }: Fact<string>): Fact<number>[] {
  return /^\d+$/.test(value) ? [{ value: Number(value), source }] : []
}

/** Whether a workload sends this to a server while its pods run. A Job that runs once doesn't count. */
export function keepsSending(workload: Configuration, request: RegExp): boolean {
  if (workload.hasWorkload(/^Job\//)) return false
  return workload
    .shellCommands('start', 'postStart')
    .filter(({ program, isReached }) => isReached && /^(redis|valkey)-cli\b|^\$/.test(program))
    .some((client) => withInputs(client).some((one) => request.test(lineOf(one))))
}
