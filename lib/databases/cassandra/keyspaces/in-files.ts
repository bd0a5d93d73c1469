/** The keyspaces of schema files: CQL, its templates, shell scripts and Makefiles. */
import { dirname, extname } from 'node:path'
import type { ReplicationOptions } from '../../../base/model/cassandra-settings.ts'
import { type SchemaFile, SCRIPT_NAME } from '../../../discovery/topology/schema-file.ts'
import {
  hasKnownCopies,
  type Statement,
  statementsIn,
  storedName,
  VERB,
  wellBegun,
  withoutCqlComments,
} from './in-scripts.ts'
import { type Certainty, keyspacesLeft, type Step } from './evaluate.ts'
import { sendingInScript } from './sending.ts'
import { UNNEEDED_KEYSPACES } from './system-keyspaces.ts'
import { alwaysFollows, forwardInOrder, withoutDownSections } from './migrations.ts'

export interface FileKeyspace {
  /** As Cassandra stores it. It has a `$` if the file is a template, and is empty for a part that was not read. */
  readonly name: string
  readonly path: string
  /** Undefined if the file doesn't show the replication in full. */
  readonly statement: Statement | undefined
  /** The file with a statement that may replace this one. */
  readonly doubtedBy?: string | undefined
}

const TEMPLATE = String.raw`(\.(gotmpl|j2|jinja2?|tm?pl|template|tftpl|erb|in))?$`
export const CQL_FILE: RegExp = new RegExp(String.raw`\.cql${TEMPLATE}`, 'i')
export const FILE_WITH_CQL: RegExp = new RegExp(
  String.raw`(\.(cql|sql|ddl|txt)|${SCRIPT_NAME})${TEMPLATE}`,
  'i',
)
const SCRIPT = new RegExp(`(${SCRIPT_NAME})${TEMPLATE}`, 'i')

/** In a script, CQL stands in quotes, and `--` also begins an option. */
const SCRIPT_COMMENT = /(?:^|[ \t])#.*|^[ \t]*(?:--[ \t]|\/\/|--(?=ALTER|CREATE)).*|\\/gm
const PLACEHOLDER = /\{\{[^{}]*\}\}|<%.*?%>/g
const STATEMENT = new RegExp(`${VERB.source}((?:(?!${VERB.source})[^;]){0,1000})`, 'gi')
const NAME = /KEYSPACE (?:IF (?:NOT )?EXISTS )?(\S+)/i
/** A statement that is not certainly sent begins with one of these. */
const MARKS = { none: 'UNSENT ', possible: 'POSSIBLE ', certain: '' } as const
const KNOWN_STRATEGY = /\b(Simple|NetworkTopology)Strategy\b/
/** What follows the map in a script may be a password. */
const UP_TO_REPLICATION =
  /^\w+ KEYSPACE (?:IF (?:NOT )?EXISTS )?\S+ WITH (?:durable_writes ?= ?\S+ AND )?replication ?= ?(?:\{(?:[^{}]|\{[^{}]*\})*\}|\S+)/i

/** The statements of a file that set a keyspace's replication or drop it, each in one line. */
export function keyspaceStatements(content: string, path: string): string[] {
  if (!/\b(KEYSPACE|SCHEMA)\b/i.test(content)) return []
  const isScript = SCRIPT.test(path)
  // People also save manifests under a name such as `rendered.txt`.
  if (!isScript && !CQL_FILE.test(path) && /\bapiVersion"?:/.test(content)) return []
  const code = isScript
    ? content.replaceAll(SCRIPT_COMMENT, '')
    : withoutCqlComments(withoutDownSections(content))
  const filled = code.replaceAll(PLACEHOLDER, (text) => `\${${text.replaceAll(/\W/g, '')}}`)
  const all = Array.from(filled.matchAll(STATEMENT), ([, verb = '', rest = '']) =>
    `${verb.toUpperCase()} KEYSPACE ${rest}`.replaceAll(/\s+/g, ' ').trim(),
  )
  const read = all.map((text) => UP_TO_REPLICATION.exec(text)?.[0])
  // Outside of CQL, the same words may be a message. A strategy that is left over shows that they aren't.
  const hasUnread = countStrategies(filled) > countStrategies(read.join(' '))
  const statements = all.flatMap((text, at) => {
    // A script may drop a keyspace only on request.
    if (text.startsWith('DROP')) return isScript ? [] : `DROP KEYSPACE ${NAME.exec(text)?.[1]}`
    if (!CQL_FILE.test(path))
      return read[at] ?? (hasUnread ? `CREATE KEYSPACE ${NAME.exec(text)?.[1]}` : [])
    return text.startsWith('CREATE') || /replication/i.test(text) ? text : []
  })
  if (statements.every((text) => text.startsWith('CREATE'))) return statements
  const sendingOf = sendingIn(content, path)
  return statements.map((text) => (text.startsWith('CREATE') ? '' : MARKS[sendingOf(text)]) + text)
}

/** Make runs only some targets, a template may leave a statement out, and a text may be a note. */
function sendingIn(content: string, path: string): (statement: string) => Certainty {
  const isTemplate = /\{\{|\{%|%\{|<%/.test(content)
  if (/\.(sh|bash)$/i.test(path) && !isTemplate) return sendingInScript(content)
  const isPlain = /\.(cql|sql|ddl)$/i.test(path) && !isTemplate
  const cql = isPlain ? withoutCqlComments(withoutDownSections(content)) : ''
  const isWhole = wellBegun(cql).length === cql.match(new RegExp(VERB, 'gi'))?.length
  return (text) => (isWhole && !NAME.exec(text)?.[1]?.includes('$') ? 'certain' : 'possible')
}

function countStrategies(text: string): number {
  return text.match(new RegExp(KNOWN_STRATEGY, 'g'))?.length ?? 0
}

interface FileStep extends Step {
  readonly path: string
}

/**
 * See `keyspacesLeft`. A DROP in a later file may only tidy up, unless a CREATE follows. In a folder that drops all
 * its keyspaces, it certainly does, so they count.
 *
 * @param deployed the keyspaces that the manifests create. A template is taken to be the source of these
 */
export function keyspacesOfFiles(
  files: readonly SchemaFile[],
  deployed: readonly string[],
): FileKeyspace[] {
  const steps = forwardInOrder(files)
    .flatMap(({ path, statements }) => statements.map((text) => stepOf(text, path)))
    .filter(({ name }) => isOfUser(name))
  const found = keyspacesLeft(steps, ({ path: later }, { path: earlier }) => {
    if (!alwaysFollows(later, earlier)) return 'none'
    // A tool may run only the files with one ending.
    return extname(later) === extname(earlier) ? 'certain' : 'possible'
  })
  const left = [...Map.groupBy(found, ({ path }) => dirname(path)).values()].flatMap((some) => {
    const isTidied = some.every(({ droppedBy }) => droppedBy)
    return some.flatMap(({ name, path, statement, doubtedBy, droppedBy }) => {
      const dropped = isTidied ? undefined : droppedBy?.path
      return dropped === path
        ? []
        : { name, path, statement, doubtedBy: doubtedBy?.path ?? dropped }
    })
  })
  const cut = files.flatMap(({ path, isCut }) =>
    isCut ? { name: '', path, statement: undefined } : [],
  )
  const isDeployed = (name: string): boolean =>
    deployed.filter(isOfUser).some((one) => one === name || name.includes('$'))
  return [...left.filter(({ name, statement }) => statement ?? !isDeployed(name)), ...cut]
}

function stepOf(marked: string, path: string): FileStep {
  const sending =
    (['none', 'possible'] as const).find((one) => marked.startsWith(MARKS[one])) ?? 'certain'
  const text = marked.slice(MARKS[sending].length)
  const verb = (['ALTER', 'DROP'] as const).find((one) => text.startsWith(one)) ?? 'CREATE'
  const name = storedName(NAME.exec(text)?.[1] ?? '')
  return { verb, name, path, sending, statement: readInFull(text) }
}

/** The keyspace of the roles exists without any file, and is judged as the ring has it. */
export function isOfUser(keyspace: string): boolean {
  return keyspace !== 'system_auth' && !UNNEEDED_KEYSPACES.has(keyspace)
}

function readInFull(text: string): Statement | undefined {
  const [statement] = statementsIn({ text, scriptVariables: [] })
  const entries = /\{.*\}/.exec(text)?.[0].split(',').length ?? 0
  const hasTransientReplicas = /\d\/\d/.test(text)
  const isWhole = statement?.keys.length === entries - 1 && hasKnownCopies(statement)
  return isWhole && KNOWN_STRATEGY.test(text) && !hasTransientReplicas ? statement : undefined
}

export function unreadReplication({ name, path }: FileKeyspace): string {
  if (name === '') return `zonefall could not read all of ${path}, which may set keyspaces.`
  return `zonefall can't read the replication of keyspace ${name} in ${path}.`
}

/** @param by the file or the workload with the statement that may replace the keyspace's */
export function mayBeReplaced(by: string): string {
  return `${by} may change that, but nothing shows that it always does.`
}

/** A datacenter that a template leaves open is taken to be the ring's. */
export function replicationOf({ isSimple, keys, counts }: Statement): ReplicationOptions {
  const entries = keys.map(
    (key, at) => [key.includes('$') ? 'replication_factor' : key, counts[at] ?? 0] as const,
  )
  return {
    class: isSimple ? 'SimpleStrategy' : 'NetworkTopologyStrategy',
    ...Object.fromEntries(entries),
  }
}
