import { parseScript } from '../../server-config/shell.ts'

/** A topic that a script creates with kafka-topics.sh. */
export interface CreatedTopic {
  readonly name: string
  readonly copies: number
  readonly minInSync: number | undefined
}

/** Topics without a replication factor, or with a variable for it, are left out. */
export function topicsIn(scripts: string): CreatedTopic[] {
  return scripts
    .replaceAll(/\\\n/g, ' ')
    .split('\n')
    .filter((line) => line.includes('kafka-topics'))
    .flatMap((line) => parseScript(line).commands)
    .flatMap(({ words: all }) => {
      const words = all.flatMap((word) => /^(--[\w-]+)=(.*)/.exec(word)?.slice(1) ?? word)
      const valuesOf = (flag: string): string[] => words.filter((_, at) => words[at - 1] === flag)
      const [name] = valuesOf('--topic')
      const copies = Number(valuesOf('--replication-factor')[0])
      if (!words.includes('--create') || name === undefined || !(copies > 0)) return []
      const [inSync] = valuesOf('--config').flatMap(
        (one) => /^min\.insync\.replicas=(\d+)$/.exec(one)?.[1] ?? [],
      )
      return [{ name, copies, minInSync: inSync === undefined ? undefined : Number(inSync) }]
    })
}
