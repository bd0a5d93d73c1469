/** The evidence that each member of a group or of Galera comes back after a restart. */
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { SETUP_ROLES } from '../../discovery/server-config/pod-config.ts'
import { requestsOf } from '../../discovery/server-config/requests.ts'
import { canHold } from '../../discovery/server-config/shell/conditions.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import {
  doubtAboutOwn,
  doubtAboutShared,
  ofMembers,
} from '../../discovery/topology/member-settings.ts'
import { doubtAboutPeers } from '../../discovery/topology/peers.ts'
import type { Surroundings } from '../../discovery/topology/surroundings.ts'
import { MYSQL_CLIENTS } from './clients.ts'
import { foundsAtFirst, sendsOnReturn } from './founder.ts'
import { MYSQLD } from './settings.ts'
import { ofOrdinal, outcomesOnReturn } from './start-guards.ts'
import { mysqlFacts } from './facts.ts'
import type { Fact } from '../../base/model/fact.ts'

export const ORACLE_LABEL = /^mysql\.oracle\.com\/cluster$/
const OPERATOR_IMAGE = /^(mariadb|percona-xtradb-cluster|percona-server-mysql)-operator$/
const ADDRESS = 'group_replication_local_address'
const SHARED_IN_GROUP = ['group_replication_group_name', 'lower_case_table_names']
const CLUSTER_NAME = ['wsrep_cluster_name', 'galera_cluster_name']
const GARBD = { programs: /^garbd$/ }
const PEERS = { clientPort: mysqlFacts.port, fewest: 2 } as const

export function doubtAboutGroup(group: Layout, around: Surroundings): string | undefined {
  const { config } = group
  if (sendsOnReturn(config, (text) => /^RESET (MASTER|BINARY LOGS)/i.test(text)) !== 'no')
    return 'A script may reset the binary logs of a member that returns, which may keep it from rejoining. A run can tell.'
  if (needsNoEvidence(group)) return undefined
  if (askEach(group, around, startsGroup).includes(false))
    return 'Nothing shows that each member starts Group Replication after a restart. To settle it, turn group_replication_start_on_boot on, or let a run tell.'
  const setting = 'group_replication_group_seeds'
  const members = ofMembers(group.parts, around, MYSQLD)
  const unfit = members.find(
    ([, one]) => !one.booleans('gtid_mode').some(({ value }) => value) || !one.values(ADDRESS)[0],
  )
  if (unfit)
    return `${unfit[0]} can join only with gtid_mode=ON and a ${ADDRESS}. To settle it, set both, or let a run tell.`
  const listsOf = (one: Configuration): Fact<string>[] => one.settings(MYSQLD).resolved(setting)
  return (
    doubtAboutPeers(group, around, { ...PEERS, setting, listsOf }) ??
    doubtAboutShared(members, SHARED_IN_GROUP, ['group_replication_single_primary_mode']) ??
    doubtAboutOwn(members, ['server_id', 'report_host', ADDRESS])
  )
}

export function doubtAboutGalera(cluster: Layout, around: Surroundings): string | undefined {
  if (needsNoEvidence(cluster)) return undefined
  if (askEach(cluster, around, foundsAtFirst).filter(Boolean).length > 1)
    return 'With empty disks, several pods each start a cluster of their own. To settle it, let only one use --wsrep-new-cluster.'
  const arbitrators = cluster.parts.filter(
    (part) =>
      part.members.some((one) => !cluster.servers.includes(one)) ||
      arbitratorFlags(around.configOf(part))[0],
  )
  // A workload may be both, because backups use garbd too.
  const servers = cluster.parts.filter(
    (part) => !arbitrators.includes(part) || mayRunServer(around.configOf(part)),
  )
  const names = CLUSTER_NAME.flatMap((as) => cluster.config.settings(MYSQLD).resolved(as))
  const stranger = ofMembers(arbitrators, around, GARBD).find(([, one]) => {
    const group = one.only('group') ?? one.only('g')
    return names.length === 0 || names.some(({ value }) => value !== group?.value)
  })
  if (stranger)
    return `Nothing shows that the arbitrator ${stranger[0]} joins this cluster. To settle it, set wsrep_cluster_name for the servers, and give garbd the same name with --group.`
  const [members, setting] = [ofMembers(servers, around, MYSQLD), 'wsrep_cluster_address']
  const listsOf = (config: Configuration): Fact<string>[] =>
    [
      ...config.settings(MYSQLD).resolved(setting),
      ...config.variables(/_GALERA_CLUSTER_ADDRESS$|^CLUSTER_JOIN$/),
      ...arbitratorPeers(config),
    ]
      // `founderOf` judges when the empty address is used.
      .filter(({ value }) => !/^(gcomm:\/\/)?$/.test(value))
  return (
    doubtAboutPeers(cluster, around, { ...PEERS, setting, listsOf }) ??
    doubtAboutShared(members, [...CLUSTER_NAME, 'wsrep_provider'], ['wsrep_on']) ??
    doubtAboutOwn(members, ['wsrep_node_address'])
  )
}

function mayRunServer(workload: Configuration): boolean {
  return (
    workload.settings(MYSQLD).values('wsrep_cluster_address').length > 0 ||
    workload.runs(/^(mysqld|mariadbd?)$/) !== undefined
  )
}

export function arbitratorPeers(workload: Configuration): Fact<string>[] {
  return arbitratorFlags(workload).filter(({ value }) => value.includes('gcomm://'))
}

function arbitratorFlags({ pods }: Configuration): Fact<string>[] {
  const starts = pods.flatMap(({ commands }) => commands).filter((one) => one.program === 'garbd')
  return starts.flatMap(({ value: words, source }) => words.map((value) => ({ value, source })))
}

/** An operator tells each member of the others while it starts. */
function needsNoEvidence({ config, members }: Layout): boolean {
  return members.length < 2 || config.hasLabel(ORACLE_LABEL) || config.hasImage(OPERATOR_IMAGE)
}

function askEach({ parts }: Layout, around: Surroundings, ask: typeof startsGroup): boolean[] {
  return parts.flatMap((part) => part.members.map(({ name }) => ask(name, around.configOf(part))))
}

function startsGroup(name: string, workload: Configuration): boolean {
  const onBoot = workload.settings(MYSQLD).resolved('group_replication_start_on_boot')
  if (onBoot.every(({ value }) => /^(on|true|1|)$/i.test(value))) return true
  const mounts = workload.pods.flatMap(({ mountPaths }) => mountPaths)
  const onReturn = outcomesOnReturn(workload.shellCommands(...SETUP_ROLES), mounts, false)
  const starts = workload.pods
    .flatMap((pod) => requestsOf(pod, MYSQL_CLIENTS))
    // The image runs mounted files only at the first start.
    .filter(({ role, isReached }) => isReached && role !== 'mounted' && role !== 'preStop')
    .filter(({ text = '' }) => /^START GROUP_REPL/i.test(text))
  const outcomeOf: typeof onReturn = (guard) => ofOrdinal(guard, name) ?? onReturn(guard)
  return starts.some(({ when }) => when.every((one) => canHold(one, outcomeOf) !== 'no'))
}
