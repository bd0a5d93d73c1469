import { bestSource, isCertain } from '../../../base/model/fact.ts'
import { zonesOf } from '../../../base/model/topology.ts'
import { withoutComments } from '../../../discovery/server-config/in-text.ts'
import type { Dialect } from '../../../discovery/server-config/settings.ts'
import type { Finding, Rule, Subject } from '../../../discovery/topology/rule.ts'
import { datacenterSizes, mayHaveDatacenter } from '../datacenters.ts'
import { REPLICATION_FACTOR } from '../facts.ts'
import { CASSANDRA } from '../settings.ts'
import { type Keyspace, keyspacesIn, sentKeyspaces, type Statement } from './in-scripts.ts'
import { replicationCql } from './replication.ts'
import { UNNEEDED_KEYSPACES } from './system-keyspaces.ts'

/** CQL ignores the case of a name, unless it is in quotes. */
const storedName = (name: string): string => /^"(.*)"$/.exec(name)?.[1] ?? name.toLowerCase()

export const KEYSPACE_REPLICATION: Rule = {
  id: 'keyspace-replication',
  severity: 'high',
  isDoubt: true,
  isSurveyOnly: true,
  summary:
    'A keyspace has fewer than three copies, has a number whose QUORUM needs every zone, or ignores racks. Low if it names a datacenter in which no node was seen. A survey sees only the CQL of Jobs and pods; a run asks Cassandra.',
  find(subject) {
    const { namespace, servers, around } = subject
    const zones = zonesOf(servers)
    if (zones.length < 2) return []
    return around
      .fromScripts(namespace, keyspacesIn)
      .filter(({ name }) => !UNNEEDED_KEYSPACES.has(storedName(name)))
      .flatMap((keyspace): Finding[] => {
        const weakness = weaknessOf(keyspace, subject)
        if (weakness === undefined) return findUnknownDatacenter(keyspace, subject)
        return [
          {
            reason: `A script gives keyspace ${keyspace.name} ${weakness}. Without a zone, some of its rows have no QUORUM.`,
            fix: `Change the script. If the keyspace exists, run this, and at once "nodetool repair --full" on each node. ${alterFix(keyspace.name, subject)}`,
            zones,
            effect: 'outage',
          },
        ]
      })
  },
}

/** Cassandra refuses such a keyspace, or puts no copies there. But the datacenter may run elsewhere. */
function findUnknownDatacenter({ name, isSimple, keys }: Keyspace, subject: Subject): Finding[] {
  const unknown = keys.find(
    (key) => key !== 'replication_factor' && !mayHaveDatacenter(key, subject),
  )
  if (isSimple || unknown === undefined) return []
  return [
    {
      severity: 'low',
      reason: `A script gives keyspace ${name} copies in datacenter ${unknown}, but no node of ${subject.name} is in it.`,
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
  if (copies < 3) return copies === 1 ? '1 copy' : `${copies} copies`
  if (isSimple && servers.length > Math.max(copies, zones))
    return `${copies} copies with SimpleStrategy, which ignores racks`
  // Other rules judge two zones, and a second datacenter may run elsewhere.
  if (zones < 3 || keys.length > 1) return undefined
  const quorum = Math.floor(copies / 2) + 1
  const stored = Math.min(copies, servers.length)
  const left = stored - Math.ceil(stored / zones)
  return left < quorum
    ? `${copies} copies on ${servers.length} servers, so QUORUM needs ${quorum} of them`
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
    'Cassandra asks for a login, and no setting gives `system_auth` more than one copy. Low in the survey of a cluster, and if a script does it.',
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
    const result = "Without the zone of that copy, clients can't log in."
    return [
      hasCopies === 'guess'
        ? {
            severity: 'low',
            reason: `${name} asks for a login, and only a script suggests that keyspace system_auth has more than one copy.`,
            fix: 'Check that the script ran:\nDESCRIBE KEYSPACE system_auth;',
          }
        : {
            severity: isRedeployed ? 'medium' : 'low',
            reason: `${name} asks for a login, and nothing was seen that gives keyspace system_auth more than one copy. ${result}`,
            fix: `Run this, and at once "nodetool repair --full system_auth" on each node. Make it the last statement of your setup scripts too, because logins may then need two nodes. ${alterFix('system_auth', subject)}`,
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
  return `First check that it names each datacenter that "nodetool status" lists:\n${alter} ${replicationCql(new Map(copies))};`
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
