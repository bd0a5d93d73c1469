import { ScriptValues } from '../../server-config/script-values.ts'
import { parseScript } from '../../server-config/shell.ts'

/** A topic that a script creates with kafka-topics.sh. What it leaves out, or takes from an unknown variable, is undefined. */
export interface CreatedTopic {
  readonly name: string
  readonly copies: number | undefined
  readonly minInSync: number | undefined
  readonly electsUnclean: boolean
}

export function topicsIn(all: string, ofEachWorkload: readonly string[] = [all]): CreatedTopic[] {
  return ofEachWorkload.flatMap(topicsOfWorkload)
}

function topicsOfWorkload(scripts: string): CreatedTopic[] {
  if (!scripts.includes('kafka-topics')) return []
  const values = new ScriptValues(scripts)
  const countsOf = (word = ''): number[] => values.numbers(word).filter((count) => count > 0)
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
        (one) => /^min\.insync\.replicas=(.+)$/.exec(one)?.[1] ?? [],
      )
      return [
        {
          name: values.name(name),
          copies: countsOf(valuesOf('--replication-factor')[0]).at(0),
          minInSync: countsOf(inSync).at(-1),
          electsUnclean: settings.includes('unclean.leader.election.enable=true'),
        },
      ]
    })
}

/** The words of each command. A script may also keep a whole command in quotes, and run it later. */
function callsIn(line: string): (readonly string[])[] {
  // A script may keep the program's name in a variable.
  if (!line.includes('kafka-topics') && !/\$.*--create\b/.test(line)) return []
  const commands = parseScript(line).commands.map(({ words }) => words)
  const quoted = commands.flat().filter((word) => word.length < line.length && /\s/.test(word))
  return [...commands, ...quoted.flatMap((word) => callsIn(word))]
}
