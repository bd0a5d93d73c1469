import { type Fact, guessed } from '../../model/fact.ts'
import type { Role } from '../../topology/system.ts'

/** What the scripts of a namespace suggest about MongoDB's replica sets. */
export interface MongoScripts {
  /** The role of each member that a script lists, by the first label of its host name. */
  readonly roles: ReadonlyMap<string, Fact<Role>>
  /** Whether the scripts may add members beside those in `roles`. */
  readonly mayAddMore: boolean
  readonly electionTimeoutMs: number | undefined
  /** The `w` that a script makes the default. */
  readonly defaultConcern: string | undefined
}

const MEMBER = /\{[^{}]{0,200}?\bhost"?\s*:\s*"([\w-]+)[.:"][^{}]{0,300}\}/g

const TAGS = /\b(tags|horizons)"?\s*:\s*\{[^{}]*\}/g
const ADDED_ARBITER = /\baddArb\(\s*"([\w-]+)[.:"]/g

export function mongoScriptsIn(scripts: string): MongoScripts {
  const text = scripts.replaceAll('\\', '').replaceAll("'", '"').replaceAll(TAGS, '')
  // What a later step changes can't be followed.
  const listed = text.includes('reconfig') ? [] : [...text.matchAll(MEMBER)]
  const arbiters = Array.from(text.matchAll(ADDED_ARBITER), ([, host = '']) => host)
  const timeout = /electionTimeoutMillis"?\s*[:=]\s*(\d+)/.exec(text)?.[1]
  const concerns = Array.from(
    text.matchAll(/defaultWriteConcern"?\s*:\s*\{\s*"?w"?\s*:\s*"?(\w+)/g),
    ([, w]) => w,
  )
  return {
    roles: new Map<string, Fact<Role>>([
      ...listed.map(([options, host = '']) => [host, guessed(roleOf(options))] as const),
      ...arbiters.map((host) => [host, guessed({ hasData: false })] as const),
    ]),
    mayAddMore:
      /\.(add|push)\(|reconfig/i.test(text) || /\bhost"?\s*:\s*(?!\s|"[\w-]+[.:"])/.test(text),
    electionTimeoutMs: timeout === undefined ? undefined : Number(timeout),
    // Charts lower the default in a function that runs only if the set has an arbiter.
    defaultConcern: concerns.includes('1')
      ? text.includes('addArb')
        ? undefined
        : '1'
      : concerns[0],
  }
}

/** Only what takes something from a member counts, because a guess clears no risk. */
function roleOf(options: string): Role {
  return {
    ...(/arbiterOnly"?\s*:\s*true/.test(options) && { hasData: false }),
    ...(/votes"?\s*:\s*0\b/.test(options) && { votes: false }),
    ...(/priority"?\s*:\s*0(?![.\d])/.test(options) && { mayLead: false }),
  }
}
