import { ScriptValues } from '../../../server-config/script-values.ts'

/** A keyspace as a script leaves it. */
export interface Keyspace {
  /** As CQL writes it, with quotes if it has any. It may contain a variable whose value is unknown. */
  readonly name: string
  /** In all datacenters together. */
  readonly copies: number
  readonly isSimple: boolean
}

/** Its `copies` are NaN if a number is unknown. */
interface Statement extends Keyspace {
  readonly isAlter: boolean
}

const STATEMENT =
  /\b(CREATE|ALTER)\s+KEYSPACE\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?([^\s;]+)\s+WITH\s[^;{]{0,80}\{((?:[^{}]|\{[^{}]{0,100}\}){0,500})\}/gi
/** A variable that holds the whole map, and then its assignment in a script or among the pod's variables. */
const WHOLE_MAP = /(?<=\bWITH\s+replication\s*=\s*)\$[({]?(\w+)[)}]?/gi
const assignmentOf = (name: string): RegExp =>
  new RegExp(String.raw`\b${name}="?(\{(?:[^{}]|\{[^{}]{0,100}\}){0,500}\})`, 'g')
const CLASS = /class['"]*\s*:\s*['"]*([^\s,'"]+)/
const COUNT = /:\s*['"]*(\d+|\$[^\s,'"]+)/g

/** The keyspaces of the CQL in scripts. Those whose numbers are unknown are left out. */
export function keyspacesIn(all: string, ofEachWorkload: readonly string[] = [all]): Keyspace[] {
  const statements = ofEachWorkload
    .flatMap(statementsIn)
    .toSorted((a, b) => Number(a.isAlter) - Number(b.isAlter))
  // One variable may stand for several keyspaces, so a later statement doesn't replace it.
  const last = new Map(
    statements.map((one) => [one.name.includes('$') ? JSON.stringify(one) : one.name, one]),
  )
  return [...last.values()]
    .filter(({ copies }) => copies > 0)
    .map(({ name, copies, isSimple }) => ({ name, copies, isSimple }))
}

function statementsIn(script: string): Statement[] {
  const values = new ScriptValues(script)
  const matches = withMaps(script.replaceAll('\\', '')).matchAll(STATEMENT)
  return Array.from(matches, ([, verb = '', name = '', replication = '']) => {
    const [, strategy = ''] = CLASS.exec(replication) ?? []
    return {
      name: values.name(name),
      copies: [...replication.replace(CLASS, '').matchAll(COUNT)].reduce(
        (sum, [, count = '']) => sum + (values.numbers(count)[0] ?? Number.NaN),
        0,
      ),
      isSimple: values.name(strategy).includes('SimpleStrategy'),
      isAlter: verb.toUpperCase() === 'ALTER',
    }
  })
}

/** Puts in the maps of replication that have only one value. */
function withMaps(script: string): string {
  return script.replaceAll(WHOLE_MAP, (reference, name: string) => {
    const maps = Array.from(script.matchAll(assignmentOf(name)), ([, map = '']) => map)
    return new Set(maps).size === 1 ? (maps[0] ?? '') : reference
  })
}
