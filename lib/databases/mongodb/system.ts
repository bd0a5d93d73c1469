import { bestSource, type Fact, guessed, isCertain, parsed } from '../../base/model/fact.ts'
import type { Advice, Commits, Failover, WriteQuorum } from '../../base/model/topology.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { listOf } from '../../base/std/list-of.ts'
import { systemOfImage } from '../../discovery/topology/catalog.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import type { Surroundings } from '../../discovery/topology/surroundings.ts'
import type { Reading } from '../../discovery/topology/reading.ts'
import type { System } from '../../discovery/topology/system.ts'
import { defaultsToW1 } from './arbiter.ts'
import { delayedAdvice } from './delayed.ts'
import { mongodbFacts } from './facts.ts'
import { communityOutlines, perconaOutlines } from './outlines.ts'
import { isLimited } from './members-in-scripts.ts'
import { type MongoScripts, mongoScriptsIn } from './scripts.ts'
import { MONGOD } from './settings.ts'
import { MONGODB_PITFALLS } from './pitfalls.ts'
import { MONGODB_CLIENTS } from './clients.ts'
import { MONGODB_STORAGE } from './storage.ts'

const REPLACE_ARBITER = 'Replace the arbiter by a member with data, in a third zone.'
const SET_LABEL = /(replset|shard)$/

export const mongodbSystem: System = {
  name: 'mongodb',
  title: 'MongoDB',
  definition: mongodbFacts,
  pitfalls: MONGODB_PITFALLS,
  serverProgram: /\bmongod\b/,
  portNames: ['mongo', 'mongod', 'mongodb'],
  tls: { required: /mode\W+require(TLS|SSL)/, offered: /mode\W+prefer(TLS|SSL)/ },
  imageOfChart: (chart) => (chart === 'psmdb-db' ? 'mongo' : undefined),
  storage: MONGODB_STORAGE,
  clients: MONGODB_CLIENTS,
  products: [
    { title: 'MongoDB', image: mongodbFacts.image, word: 'mongo' },
    { title: 'sharded MongoDB', image: /^mongodb-sharded$/, looksLike: 'one replica set' },
  ],
  operators: [
    {
      repository: 'mongodb/mongodb-kubernetes',
      outlines: communityOutlines,
      kinds: { 'MongoDBCommunity.mongodbcommunity.mongodb.com': 'mongo' },
    },
    {
      repository: 'percona/percona-server-mongodb-operator',
      outlines: perconaOutlines,
      kinds: { 'PerconaServerMongoDB.psmdb.percona.com': 'mongo' },
    },
  ],
  isWitness: (workload) =>
    workload.hasContainer(/arbiter/) ||
    workload.hasWorkload(/-arb(iter)?$/) ||
    hasRole(workload, /arbiter/),
  groupOf: (workload) =>
    workload.label(SET_LABEL) ??
    setNamesOf(workload).find(isCertain)?.value ??
    setNamesOf(workload)[0]?.value,
  ports: [27_017],
  proxy: /^mongos$/,
  stockImage: {
    name: /^library\/mongo$/,
    starts: /initiate|reconfig/i,
    prepares: /repl(ica)?[-_]?set|keyfile/i,
  },
  modes: [
    {
      decides: 'majority',
      assumes: 'a replica set in which each member has one vote',
      inCopy: () => ({
        assumes:
          "nobody has changed the replica set's members, votes or default write concern by hand",
      }),
      joinedBy: (config) =>
        bestSource(
          setNamesOf(config),
          config.variables(/REPLICA_SET_MODE$/, /^/, MONGOD),
          config.hasContainer(/^mongodb-agent$/),
          config.mentions(/repl(ica)?[-_]?set/i),
        ),
      roleOf: (workload) =>
        parsed({
          votes: !hasRole(workload, /^nonVoting/i),
          mayLead: !hasRole(workload, /^hidden$/i),
        }),
      listedRoles: ({ namespace }, around) => around.fromScripts(namespace, mongoScriptsIn).roles,
      read,
    },
  ],
}

/** Charts and operators name the role of a workload in a label or a variable. */
function hasRole(workload: Configuration, role: RegExp): boolean {
  return (
    workload.hasLabel(/(component|role)$/, role) ||
    workload.variables(/_MODE$|^MONGOTYPE$/, role).some(isCertain)
  )
}

function setNamesOf(config: Configuration): Fact<string>[] {
  const settings = config.settings(MONGOD)
  return [
    ...settings.values('replSet'),
    ...settings.values('replication.replSetName'),
    ...config.variables(/^MONGODB_REPLICA_SET_NAME$/, /^/, MONGOD),
  ]
}

function read(database: Layout, around: Surroundings): Reading {
  const weak = weakDefault(database, around)
  const scripts = around.fromScripts(database.namespace, mongoScriptsIn)
  return {
    doubt: doubtAboutRoles(scripts, around) ?? doubtAboutList(database, scripts),
    commits: weak && { source: weak.source, value: unconfirmed(weak.value) },
    writeQuorum: writeQuorumOf(database, around, weak !== undefined),
    failover: {
      delay: delayOf(scripts),
      electability: {
        reason: 'The others are hidden, or have priority 0.',
        fix: 'Give a member in another zone a priority above 0. It needs a vote, and must not be hidden.',
      },
    },
  }
}

function doubtAboutRoles(
  { roles, hasUnreadRoles }: MongoScripts,
  { workloads }: Surroundings,
): string | undefined {
  const isPod = (host: string): boolean =>
    workloads.some(({ members }) => members.some(({ name }) => name === host))
  return hasUnreadRoles || [...roles].some(([host, { value }]) => isLimited(value) && !isPod(host))
    ? "A script sets the members' votes, priorities, delays or arbiters in a way that the survey can't follow. A run can tell."
    : undefined
}

function doubtAboutList({ members }: Layout, { roles, unnamed }: MongoScripts): string | undefined {
  const missing = members.filter(({ name }) => !roles.has(name)).map(({ name }) => name)
  if (missing.length <= unnamed || missing.length === members.length) return undefined
  return `The script that lists the members of the replica set leaves out ${unnamed > 0 ? 'all but one of ' : ''}${listOf(missing)}.`
}

function delayOf({ electionTimeoutMs }: MongoScripts): Failover['delay'] {
  if (electionTimeoutMs === undefined) return undefined
  return guessed({
    seconds: Math.floor(electionTimeoutMs / 1000),
    setting: 'electionTimeoutMillis',
    fix: 'In the settings of the replica set, leave electionTimeoutMillis at 10000.',
  })
}

/** What a write with the default write concern waits for, or else one with w: "majority". */
function writeQuorumOf(
  { namespace, name, voters, servers }: Layout,
  around: Surroundings,
  isDefaultWeak: boolean,
): Fact<WriteQuorum> | undefined {
  const { defaultConcern, roles } = around.fromScripts(namespace, mongoScriptsIn)
  const hasArbiter = voters.some((voter) => !servers.includes(voter))
  const majority = Math.floor(voters.length / 2) + 1
  const count = Number(defaultConcern)
  const counted = (count > 1 ? servers : voters).map((one) => one.name)
  const delayed = counted.filter((one) => roles.get(one)?.value.isDelayed)
  if (delayed.length > 0) {
    const needed = count > 1 ? count : majority
    const concern = count > 1 ? `w: ${count}` : 'w: "majority"'
    const { reason, fix } = delayedAdvice(delayed)
    return guessed({
      servers: needed,
      among: counted.filter((one) => !delayed.includes(one)),
      reason: `With ${concern}, a write to ${name} waits for ${needed} members with data. ${reason}`,
      fix,
      onlyWith: isDefaultWeak && defaultConcern !== 'majority' ? concern : undefined,
    })
  }
  if (count > 1) {
    const reason = `A script sets the default write concern of ${name} to w: ${count}.`
    const fix = hasArbiter
      ? REPLACE_ARBITER
      : 'Run the members in 3 zones, and set the default to w: "majority".'
    return guessed({ servers: count, reason, fix })
  }
  if (!hasArbiter) return undefined
  const quorum = { servers: majority, among: counted, fix: REPLACE_ARBITER }
  if (isDefaultWeak && defaultConcern !== 'majority')
    return parsed({ ...quorum, reason: 'An arbiter has no data.', onlyWith: 'w: "majority"' })
  const reason = `${defaultConcern === undefined ? 'By default' : 'Because of a script'}, writes to ${name} wait for w: "majority", which needs ${majority} members with data. An arbiter has none.`
  return (defaultConcern === undefined ? parsed : guessed)({ ...quorum, reason })
}

function unconfirmed(clientsChoice: Advice): Commits {
  return { confirmations: 0, replica: 'secondary', fix: clientsChoice.fix, clientsChoice }
}

/** The default write concern is w: 1 with an arbiter, before version 5.0, and where a script sets it. */
function weakDefault(
  { namespace, name, voters, servers }: Layout,
  around: Surroundings,
): Fact<Advice> | undefined {
  const result = `the default write concern of ${name} is w: 1. A failover rolls the last of such writes back.`
  const { defaultConcern = '' } = around.fromScripts(namespace, mongoScriptsIn)
  if (defaultsToW1(voters.length, voters.filter((voter) => servers.includes(voter)).length)) {
    // With a higher default, writes stop without a zone. That risk is worse, and has the same fix.
    const isRaised = defaultConcern === 'majority' || Number(defaultConcern) >= servers.length
    return isRaised
      ? undefined
      : parsed({ reason: `With its arbiter, ${result}`, fix: REPLACE_ARBITER })
  }
  const fix =
    'Add w=majority to the URI of each client. From MongoDB 4.4 on, you can make it the default:\ndb.adminCommand({ setDefaultRWConcern: 1, defaultWriteConcern: { w: "majority" } })'
  if (defaultConcern === '1') return guessed({ reason: `Because of a script, ${result}`, fix })
  const isOld = servers[0]?.template.spec?.containers.some(
    (one) => systemOfImage(one) === mongodbSystem && /:[34]([.@-][^/]*)?$/.test(one.image ?? ''),
  )
  if (!isOld) return undefined
  return parsed({
    reason: `Before MongoDB 5.0, ${result}`,
    fix:
      defaultConcern === ''
        ? fix
        : 'A script sets another default, but only the servers know whether it ran. Ask the primary, and then accept this risk:\ndb.adminCommand({ getDefaultRWConcern: 1 })',
  })
}
