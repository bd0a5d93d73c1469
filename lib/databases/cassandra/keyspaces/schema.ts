import { isDeepStrictEqual } from 'node:util'
import type { Configuration } from '../../../discovery/server-config/configuration.ts'
import { distinctBy } from '../../../discovery/topology/assumed-pools.ts'
import { addressesAnother } from '../../../discovery/topology/belongings.ts'
import type { Subject } from '../../../discovery/topology/rule.ts'
import type { SchemaFormat } from '../../../discovery/topology/system.ts'
import { CASSANDRA_CLIENTS } from '../clients.ts'
import {
  CQL_FILE,
  FILE_WITH_CQL,
  type FileKeyspace,
  isOfUser,
  keyspacesOfFiles,
  keyspaceStatements,
} from './in-files.ts'
import {
  hasKeyspaces,
  hasKnownCopies,
  type Keyspace,
  type Statement,
  statementsIn,
  storedName,
} from './in-scripts.ts'
import { type Certainty, keyspacesLeft, type Step } from './evaluate.ts'
import { type Sending, sendingAmong } from './sending.ts'
import { UNNEEDED_KEYSPACES } from './system-keyspaces.ts'
import { type SchemaScript, scriptOf } from '../../../discovery/topology/schema-file.ts'

export const CQL_SCHEMA: SchemaFormat = {
  files: FILE_WITH_CQL,
  ownFiles: CQL_FILE,
  keyword: /keyspace|with\s+replication\s*=/i,
  statementsIn: keyspaceStatements,
  isSetBy: hasKeyspaces,
  unseen(ring) {
    const { ofScripts, ofFiles } = keyspacesOf(ring)
    if (ofFiles.length > 0 || ofScripts.some(({ name }) => isOfUser(storedName(name))))
      return undefined
    const advice = ring.topology.isPlanned
      ? 'Add your schema with -f FILE.cql. A run also reads it from the setting manifests.'
      : 'Check yours with DESCRIBE KEYSPACE.'
    return `No keyspace was seen, so a replication factor of 3 is assumed. ${advice}`
  },
}

interface ScriptKeyspace extends Keyspace {
  readonly script: SchemaScript
  /** The workload with a statement that may replace this one. */
  readonly doubtedBy: string | undefined
}

interface ScriptStep extends Step, Sending {
  readonly script: SchemaScript
}

/** The keyspaces that a ring gets from the scripts of pods, and from schema files. */
export function keyspacesOf(ring: Subject): {
  ofScripts: ScriptKeyspace[]
  ofFiles: FileKeyspace[]
} {
  const workloads = ring.around
    .fromScripts(ring.namespace, withKeyspaces)
    .filter((workload) => !addressesAnother(workload, ring, CASSANDRA_CLIENTS))
  const own = workloads.map((config) => scriptOf(config, ring.namespace))
  // A script from elsewhere may add a risk, but mends none.
  const groups = [own, ...(ring.strayScripts ?? []).map((one) => [one])]
  const ofScripts = groups
    .flatMap(keyspacesOfScripts)
    .filter(({ name }) => !UNNEEDED_KEYSPACES.has(storedName(name)))
  const deployed = ofScripts.map(({ name }) => storedName(name))
  return { ofScripts, ofFiles: keyspacesOfFiles(ring.schemas ?? [], deployed) }
}

/** Those whose numbers are unknown are left out. */
function keyspacesOfScripts(scripts: readonly SchemaScript[]): ScriptKeyspace[] {
  const sendingOf = sendingAmong(scripts.map(({ config }) => config))
  const steps = scripts
    .flatMap((script) =>
      statementsIn(script.config).map((statement): ScriptStep => ({
        verb: statement.isAlter ? 'ALTER' : 'CREATE',
        name: storedName(statement.name),
        statement: hasKnownCopies(statement) ? statement : undefined,
        script,
        ...sendingOf(statement, script.config),
      })),
    )
    .toSorted(
      (a, b) => Number(a.verb === 'ALTER') - Number(b.verb === 'ALTER') || a.order - b.order,
    )
  // A script's variable repeats its statement.
  const distinct = distinctBy(steps, ({ name, verb, statement, script }) => [
    name,
    verb,
    statement,
    script.object,
  ])
  return keyspacesLeft(distinct, follows).flatMap(({ statement, script, doubtedBy }) =>
    statement ? { ...statement, script, doubtedBy: doubtedBy?.script.title } : [],
  )
}

/** Workloads run in any order, but an ALTER can only follow a CREATE. */
function follows(later: ScriptStep, earlier: ScriptStep): Certainty {
  if (later.script === earlier.script && earlier.order >= 0 && later.order >= 0)
    return later.order > earlier.order ? 'certain' : 'none'
  return earlier.verb === 'ALTER' ? 'none' : 'possible'
}

export function states(statement: Statement, { name, copies, isSimple, keys }: Keyspace): boolean {
  return isDeepStrictEqual({ ...statement, name, copies, isSimple, keys }, statement)
}

function withKeyspaces(_all: string, workloads: readonly Configuration[]): Configuration[] {
  return workloads.filter(hasKeyspaces)
}
