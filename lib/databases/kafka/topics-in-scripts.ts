import { isCertain } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { SETUP_ROLES } from '../../discovery/server-config/pod-config.ts'
import { parseScript } from '../../discovery/server-config/shell.ts'
import type { ShellCommand } from '../../discovery/server-config/shell/script.ts'
import { nameIn, numbersIn } from '../../discovery/server-config/variables.ts'

/** A topic that a script creates with kafka-topics.sh. What it leaves out, or takes from an unknown variable, is undefined. */
export interface CreatedTopic {
  readonly name: string
  readonly copies: number | undefined
  readonly minInSync: number | undefined
  readonly electsUnclean: boolean
}

export function topicsIn(_all: string, workloads: readonly Configuration[]): CreatedTopic[] {
  const topics = workloads.flatMap(topicsOfWorkload)
  return [...new Map(topics.map((topic) => [JSON.stringify(topic), topic])).values()]
}

function topicsOfWorkload(workload: Configuration): CreatedTopic[] {
  if (!workload.mentions(/kafka-topics/)) return []
  const variables = workload.scriptVariables
  const countsOf = (word = ''): number[] => numbersIn(word, variables).filter((count) => count > 0)
  const texts = workload.pods.flatMap((pod) => [
    ...pod.files.map(({ text }) => text),
    ...pod.variables.filter(isCertain).map(({ value }) => value),
  ])
  return [
    ...workload.shellCommands(...SETUP_ROLES).flatMap((command) => callsIn(command)),
    ...texts.flatMap(callsInText),
  ].flatMap((all) => {
    const words = all.flatMap((word) => /^(--[\w-]+)=(.*)/.exec(word)?.slice(1) ?? word)
    const valuesOf = (flag: string): string[] => words.filter((_, at) => words[at - 1] === flag)
    const [name] = valuesOf('--topic')
    if (!words.includes('--create') || name === undefined) return []
    const settings = valuesOf('--config')
    const [inSync] = settings.flatMap((one) => /^min\.insync\.replicas=(.+)$/.exec(one)?.[1] ?? [])
    return [
      {
        name: nameIn(name, variables),
        copies: countsOf(valuesOf('--replication-factor')[0]).at(0),
        minInSync: countsOf(inSync).at(-1),
        electsUnclean: settings.includes('unclean.leader.election.enable=true'),
      },
    ]
  })
}

/** The words of each command. A script may also keep a whole command in quotes, and run it later. */
function callsIn(command: ShellCommand, longest = Infinity): (readonly string[])[] {
  const { words, args, documents, assignments, isCall } = command
  // An array may hold one command after another.
  const kept = assignments.flatMap(({ value }) => value.split(/(?=kafka-topics)/))
  const texts = [...words.slice(0, 1), ...args, ...documents, ...kept].filter(
    ({ length }) => length < longest,
  )
  return isCall ? [] : [args, ...texts.flatMap(callsInText)]
}

function callsInText(text: string): (readonly string[])[] {
  if (!/\s--create\b/.test(text)) return []
  return parseScript(text).commands.flatMap((command) => callsIn(command, text.length))
}
