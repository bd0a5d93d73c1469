import { type ListedMembers, listedMembersIn } from './members-in-scripts.ts'

/** What the scripts of a namespace suggest about MongoDB's replica sets. */
export interface MongoScripts extends ListedMembers {
  readonly electionTimeoutMs: number | undefined
  /** The `w` that a script makes the default. */
  readonly defaultConcern: string | undefined
}

export function mongoScriptsIn(scripts: string): MongoScripts {
  const text = scripts.replaceAll('\\', '').replaceAll(/['`]/g, '"')
  const timeout = /electionTimeoutMillis"?\s*[:=]\s*(\d+)/.exec(text)?.[1]
  const concerns = Array.from(
    text.matchAll(/defaultWriteConcern"?\s*:\s*\{\s*"?w"?\s*:\s*"?(\w+)/g),
    ([, w]) => w,
  )
  return {
    ...listedMembersIn(text),
    electionTimeoutMs: timeout === undefined ? undefined : Number(timeout),
    // Charts lower the default in a function that runs only if the set has an arbiter.
    defaultConcern: concerns.includes('1')
      ? text.includes('addArb')
        ? undefined
        : '1'
      : concerns[0],
  }
}
