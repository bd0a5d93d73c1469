import { parseScript } from '../../server-config/shell.ts'

/** A topic that a script creates with kafka-topics.sh. What it leaves out, or takes from a variable, is undefined. */
export interface CreatedTopic {
  readonly name: string
  readonly copies: number | undefined
  readonly minInSync: number | undefined
  readonly electsUnclean: boolean
}

export function topicsIn(scripts: string): CreatedTopic[] {
  return scripts
    .replaceAll(/\\\n/g, ' ')
    .split('\n')
    .flatMap((line) => callsIn(line))
    .flatMap((all) => {
      const words = all.flatMap((word) => /^(--[\w-]+)=(.*)/.exec(word)?.slice(1) ?? word)
      const valuesOf = (flag: string): string[] => words.filter((_, at) => words[at - 1] === flag)
      const [name] = valuesOf('--topic')
      if (!words.includes('--create') || name === undefined) return []
      const settings = valuesOf('--config')
      const [inSync] = settings.flatMap(
        (one) => /^min\.insync\.replicas=(\d+)$/.exec(one)?.[1] ?? [],
      )
      return [
        {
          name,
          copies: countOf(valuesOf('--replication-factor')[0]),
          minInSync: countOf(inSync),
          electsUnclean: settings.includes('unclean.leader.election.enable=true'),
        },
      ]
    })
}

/** The words of each command. A script may also keep a whole command in quotes, and run it later. */
function callsIn(line: string): (readonly string[])[] {
  if (!line.includes('kafka-topics')) return []
  const commands = parseScript(line).commands.map(({ words }) => words)
  const quoted = commands.flat().filter((word) => word.length < line.length && /\s/.test(word))
  return [...commands, ...quoted.flatMap((word) => callsIn(word))]
}

function countOf(text: string | undefined): number | undefined {
  return Number(text) > 0 ? Number(text) : undefined
}
