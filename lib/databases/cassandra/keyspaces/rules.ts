import { bestSource, isCertain } from '../../../base/model/fact.ts'
import { zonesOf } from '../../../base/model/topology.ts'
import { withoutComments } from '../../../discovery/server-config/in-text.ts'
import type { Rule } from '../../../discovery/topology/rule.ts'
import { CASSANDRA } from '../settings.ts'
import { keyspacesIn, sentKeyspaces } from './in-scripts.ts'
import { UNNEEDED_KEYSPACES } from './system-keyspaces.ts'

/** CQL ignores the case of a name, unless it is in quotes. */
const storedName = (name: string): string => /^"(.*)"$/.exec(name)?.[1] ?? name.toLowerCase()

export const KEYSPACE_REPLICATION: Rule = {
  id: 'keyspace-replication',
  severity: 'high',
  isSurveyOnly: true,
  summary:
    'A keyspace has fewer than three copies, or ignores racks. A survey sees only the CQL of Jobs and pods; a run asks Cassandra.',
  find({ namespace, servers, config, topology, around }) {
    const zones = zonesOf(servers)
    if (zones.length < 2) return []
    const datacenter = topology.sharding?.usesRacks
      ? config.variables(/^CASSANDRA_DC$/, /^[\w-]+$/).find(isCertain)?.value
      : undefined
    return around
      .fromScripts(namespace, keyspacesIn)
      .filter(({ name }) => !UNNEEDED_KEYSPACES.has(storedName(name)))
      .filter(
        ({ copies, isSimple }) =>
          copies < 3 || (isSimple && servers.length > Math.max(copies, zones.length)),
      )
      .map(({ name, copies }) => ({
        reason: `A script gives keyspace ${name} ${copies === 1 ? '1 copy' : `${copies} copies`}${copies < 3 ? '' : ' with SimpleStrategy, which ignores racks'}. Without a zone, some of its rows have no QUORUM.`,
        fix: `Change the script. If the keyspace exists, run this, and at once "nodetool repair --full" on each node:\nALTER KEYSPACE ${name} WITH replication = {'class': 'NetworkTopologyStrategy', '${datacenter ?? 'replication_factor'}': 3};`,
        zones,
        effect: 'outage',
      }))
  },
}

const COPIES_OPTION = /-D[\w.]*(default_(keyspace_)?rf=[3-9]|system_distributed_replication)/

/** Cassandra keeps its roles in a keyspace with one copy, unless it is told otherwise. */
export const LOGIN_COPIES: Rule = {
  id: 'login-copies',
  severity: 'medium',
  isDoubt: true,
  isSurveyOnly: true,
  summary:
    'Cassandra asks for a login, and no setting gives `system_auth` more than one copy. Low in the survey of a cluster, and if a script does it.',
  find({ namespace, name, config, servers, around, isRedeployed }) {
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
      .some((one) => storedName(one.name) === 'system_auth' && one.copies > 1)
    const hasCopies = bestSource(
      settings.matching(/default\.(keyspace\.)?rf$/).filter(({ value }) => Number(value) >= 3),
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
            fix: `Run this, also in a script of the manifests, and at once "nodetool repair --full system_auth" on each node:\nALTER KEYSPACE system_auth WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 3};`,
          },
    ]
  },
}
