import { bestSource, isCertain } from '../../../base/model/fact.ts'
import { zonesOf } from '../../../base/model/topology.ts'
import { withoutComments } from '../../../discovery/server-config/in-text.ts'
import type { Dialect } from '../../../discovery/server-config/settings.ts'
import type { Finding, Rule, Subject } from '../../../discovery/topology/rule.ts'
import { datacenterSizes, mayHaveDatacenter } from '../datacenters.ts'
import { REPLICATION_FACTOR } from '../facts.ts'
import { CASSANDRA } from '../settings.ts'
import {
  hasKnownCopies,
  type Keyspace,
  sentKeyspaces,
  type Statement,
  statementsIn,
  storedName,
} from './in-scripts.ts'
import { replicationCql } from './replication.ts'
import { developmentMark, type SchemaScript } from '../../../discovery/topology/schema-file.ts'
import { type FileKeyspace, mayBeReplaced, unreadReplication } from './in-files.ts'
import { keyspacesOf, states } from './schema.ts'

export const KEYSPACE_REPLICATION: Rule = {
  id: 'keyspace-replication',
  severity: 'high',
  isDoubt: true,
  doubtsUnread: true,
  isSurveyOnly: true,
  summary:
    'A keyspace has fewer than three replicas, has a number whose QUORUM needs every zone, or ignores racks. Low if it names a datacenter in which no node was seen, if a schema file hides the number, or if a statement that may not run would mend it. A survey sees only the CQL of Jobs, pods and files; a run asks Cassandra too.',
  find(subject) {
    if (zonesOf(subject.servers).length < 2) return []
    const { ofScripts, ofFiles } = keyspacesOf(subject)
    const isRepeat = ({ statement }: FileKeyspace): boolean =>
      statement !== undefined && ofScripts.some((one) => !one.doubtedBy && states(statement, one))
    return [
      ...ofScripts.flatMap(({ script, doubtedBy, ...keyspace }) =>
        findWeakness(keyspace, subject, script.title, doubtedBy).map((one) => ({
          ...one,
          object: script.object,
        })),
      ),
      ...(subject.strayScripts ?? []).flatMap(findUnreadStray),
      ...ofFiles.filter((one) => !isRepeat(one)).flatMap((one) => findInFile(one, subject)),
    ]
  },
}

function findUnreadStray({ config, title, object }: SchemaScript): Finding[] {
  const statements = statementsIn(config)
  if (statements.length > 0 && statements.every(hasKnownCopies)) return []
  const reason = `zonefall can't read the replication of a keyspace in ${title}.`
  return [{ severity: 'low', reason, fix: 'Give it a number for each datacenter.', object }]
}

function findInFile(keyspace: FileKeyspace, subject: Subject): Finding[] {
  const { path, statement, doubtedBy } = keyspace
  const unread: Finding = {
    severity: 'low',
    reason: unreadReplication(keyspace),
    fix: 'Give zonefall the file as production runs it, with a number for each datacenter.',
  }
  return (statement ? findWeakness(statement, subject, path, doubtedBy) : [unread]).map(
    (finding) => ({
      ...finding,
      reason: `${finding.reason} If production doesn't use that file, begin it with the line "${developmentMark(path)}".`,
    }),
  )
}

function findWeakness(
  keyspace: Keyspace,
  subject: Subject,
  script: string,
  doubtedBy: string | undefined,
): Finding[] {
  const used = withoutEmpty(withoutUnusedDefault(keyspace, subject))
  const weakness = weaknessOf(used, subject)
  if (weakness === undefined) return findUnknownDatacenter(withoutEmpty(keyspace), subject, script)
  if (doubtedBy !== undefined) {
    const reason = `${script} gives keyspace ${keyspace.name} ${weakness}. ${mayBeReplaced(doubtedBy)}`
    const fix = `Create the keyspace with the replication that it needs. Check what it has now:\nDESCRIBE KEYSPACE ${keyspace.name};`
    return [{ severity: 'low', reason, fix }]
  }
  const result =
    keyspace.copies === 0
      ? 'It can store no rows.'
      : 'If one zone is lost, some of its rows have no QUORUM.'
  return [
    {
      reason: `${script} gives keyspace ${keyspace.name} ${weakness}. ${result}`,
      fix: `Change the script. If the keyspace exists, alter it, and then run "nodetool repair --full" on each node without delay. ${alterFix(keyspace.name, subject)}`,
      zones: zonesOf(subject.servers),
      effect: 'outage',
    },
  ]
}

/** `replication_factor` holds only for the datacenters that a keyspace doesn't name. */
function withoutUnusedDefault(keyspace: Keyspace, subject: Subject): Keyspace {
  const named = keyspace.keys
    .map((key, at) => ({ key, count: keyspace.counts[at] ?? 0 }))
    .filter(({ key }) => key !== 'replication_factor')
  // A count of 0 usually keeps a keyspace out of some other datacenter.
  const namesOwn = named.some(({ key, count }) =>
    count === 0 ? datacenterSizes(subject)?.has(key) : mayHaveDatacenter(key, subject),
  )
  if (keyspace.isSimple || !namesOwn) return keyspace
  const counts = named.map(({ count }) => count)
  const copies = counts.reduce((sum, count) => sum + count, 0)
  return { ...keyspace, keys: named.map(({ key }) => key), counts, copies }
}

/** A datacenter with 0 replicas has no part in the keyspace. */
function withoutEmpty(keyspace: Keyspace): Keyspace {
  const { keys, counts } = keyspace
  return {
    ...keyspace,
    keys: keys.filter((_, at) => counts[at] !== 0),
    counts: counts.filter(Boolean),
  }
}

/** Cassandra refuses such a keyspace, or puts no copies there. But the datacenter may run elsewhere. */
function findUnknownDatacenter(
  { name, isSimple, keys }: Keyspace,
  subject: Subject,
  script: string,
): Finding[] {
  const unknown = keys.find(
    (key) => key !== 'replication_factor' && !mayHaveDatacenter(key, subject),
  )
  if (isSimple || unknown === undefined) return []
  const alike = [...(datacenterSizes(subject)?.keys() ?? [])].find(
    (own) => own.toLowerCase() === unknown.toLowerCase(),
  )
  const hint =
    alike === undefined ? '' : ` Names are case-sensitive, and the nodes are in ${alike}.`
  return [
    {
      severity: 'low',
      reason: `${script} gives keyspace ${name} replicas in datacenter ${unknown}, but no node of ${subject.name} is in it.${hint}`,
      fix: `Unless that datacenter runs elsewhere, change the script. ${alterFix(name, subject)}`,
    },
  ]
}

/** The copies of a keyspace in words, if the loss of a zone leaves too few of them. */
function weaknessOf(
  { copies, isSimple, keys }: Keyspace,
  { servers }: Subject,
): string | undefined {
  const zones = zonesOf(servers).length
  if (copies < 3) return copies === 1 ? '1 replica' : `${copies} replicas`
  if (isSimple && servers.length > Math.max(copies, zones))
    return `${copies} replicas with SimpleStrategy, which ignores racks`
  // Other rules judge two zones, and a second datacenter may run elsewhere.
  if (zones < 3 || keys.length > 1) return undefined
  const quorum = Math.floor(copies / 2) + 1
  const stored = Math.min(copies, servers.length)
  const left = stored - Math.ceil(stored / zones)
  return left < quorum
    ? `${copies} replicas on ${servers.length} servers, so QUORUM needs ${quorum} of them`
    : undefined
}

/** Docker's image ignores a variable such as CASSANDRA_DEFAULT_KEYSPACE_RF, and so does Bitnami's. */
const WITHOUT_PLAIN_VARIABLES: Dialect = { ...CASSANDRA, variables: /^CASSANDRA_CFG_YAML_/ }

const COPIES_OPTION = /-D[\w.]*(default_(keyspace_)?rf=[3-9]|system_distributed_replication)/

/** Cassandra keeps its roles in a keyspace with one copy, unless it is told otherwise. */
export const LOGIN_COPIES: Rule = {
  id: 'login-copies',
  severity: 'medium',
  isDoubt: true,
  isSurveyOnly: true,
  summary:
    'Cassandra asks for credentials, and no setting gives `system_auth` more than one replica. Low in the survey of a cluster, and if a script does it.',
  find(subject) {
    const { namespace, name, config, servers, around, isRedeployed } = subject
    const settings = config.settings(CASSANDRA)
    const authenticators = settings.matching(/(^|\.)authenticator(\.class\.name)?$/)
    const isOpen = authenticators.some((one) => isCertain(one) && one.value.includes('AllowAll'))
    const hasLogin = config.mentions(/PasswordAuthenticator|^CASSANDRA_PASSWORD(_FILE)?=./m)
    if (zonesOf(servers).length < 2 || !hasLogin || isOpen) return []
    const hasOption =
      config.runs(/^(cassandra|java)$/, COPIES_OPTION) !== undefined ||
      config.scriptVariables.some(
        (one) => /^(JVM|JAVA)_\w*OPT/.test(one.name) && COPIES_OPTION.test(one.value),
      ) ||
      config.pods.some(({ files }) =>
        files.some(
          (one) => one.name.endsWith('.options') && COPIES_OPTION.test(withoutComments(one.text)),
        ),
      )
    const isAltered = around
      .fromScripts(namespace, sentKeyspaces)
      .some((one) => storedName(one.name) === 'system_auth' && one.copies > 1 && fits(one, subject))
    const hasCopies = bestSource(
      config
        .settings(WITHOUT_PLAIN_VARIABLES)
        .matching(/default\.(keyspace\.)?rf$/)
        .filter(({ value }) => Number(value) >= 3),
      // cass-operator alters the system keyspaces by this option.
      config.variables(/^CONFIG_FILE_DATA$/, /system_distributed_replication/),
      (hasOption || isAltered) && 'guess',
    )
    if (hasCopies === 'field') return []
    const result = "Without the zone of that replica, clients can't log in."
    return [
      hasCopies === 'guess'
        ? {
            severity: 'low',
            reason: `${name} asks for credentials, and only a script suggests that keyspace system_auth has more than one replica.`,
            fix: 'Check that the script ran:\nDESCRIBE KEYSPACE system_auth;',
          }
        : {
            severity: isRedeployed ? 'medium' : 'low',
            reason: `${name} asks for credentials, and nothing was seen that gives keyspace system_auth more than one replica. ${result}`,
            fix: `Alter the keyspace, and then run "nodetool repair --full system_auth" on each node without delay. End your setup scripts with the same statement, because logins may then need two nodes. ${alterFix('system_auth', subject)}`,
          },
    ]
  },
}

/**
 * Names each datacenter. In place of their names, Cassandra 3 rejects `replication_factor`, and later
 * versions keep the copies that a keyspace has. Cassandra 3 takes an unknown name, and is then left
 * with no copy, so the placeholder is no valid CQL.
 */
function alterFix(keyspace: string, subject: Subject): string {
  const sizes = datacenterSizes(subject)
  const alter = `ALTER KEYSPACE ${keyspace} WITH replication =`
  if (!sizes) {
    return `Name each datacenter that "nodetool status" lists, in single quotes:\n${alter} {'class': 'NetworkTopologyStrategy', <datacenter>: ${REPLICATION_FACTOR}};`
  }
  const copies = [...sizes].map(
    ([name, size]) => [name, Math.min(size, REPLICATION_FACTOR)] as const,
  )
  return `The statement must name each datacenter that "nodetool status" lists:\n${alter} ${replicationCql(new Map(copies))};`
}

/** Whether the servers may take a statement, and put copies where it asks for them. */
function fits({ isSimple, keys }: Statement, subject: Subject): boolean {
  const isVersion3 = subject.servers.some(({ template }) =>
    template.spec?.containers.some(({ image = '' }) => /cassandra:[23]\b/.test(image)),
  )
  if (isSimple) return true
  return keys.includes('replication_factor')
    ? !isVersion3
    : keys.some((key) => mayHaveDatacenter(key, subject))
}
