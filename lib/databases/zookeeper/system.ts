import { bestSource, type Fact, guessed } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import type { Role, System } from '../../discovery/topology/system.ts'
import { ZOOKEEPER_PITFALLS } from './pitfalls.ts'
import { serverLists } from './settings.ts'
import { ZOOKEEPER_STORAGE } from './storage.ts'

export const zookeeperSystem: System = {
  name: 'zookeeper',
  title: 'ZooKeeper',
  pitfalls: ZOOKEEPER_PITFALLS,
  storage: ZOOKEEPER_STORAGE,
  onLab: { sizes: [{ name: /Z(?:OO|K)_HEAP_SIZE|ZK_SERVER_HEAP/, unitBytes: 2 ** 20 }] },
  products: [{ title: 'ZooKeeper', image: /^(cp-)?zookeeper$/, isAuxiliary: true }],
  witnessImage: /^clickhouse-keeper$/,
  isMarked: (workload) => workload.hasContainer(/^zookeeper$/),
  modes: [
    {
      decides: 'majority',
      mayBeJoinedByHand: true,
      joinedBy: (config) =>
        bestSource(
          hasOneServer(config) ? undefined : serverLists(config),
          config.variables(/^ZK_REPLICAS$|CLUSTER_SIZE$/),
          config.mentions(/server\.[\d$]|servers\b|raft_configuration/i),
        ),
      listedRoles: ({ config }) => observersOf(config),
    },
  ],
}

function hasOneServer(config: Configuration): boolean {
  const servers = new Set(serverLists(config).map(({ value }) => value))
  return [...servers].join(' ').match(/:\d+:\d+/g)?.length === 1
}

/** A parsed list comes last, and so replaces the guess from the same text. */
function observersOf(config: Configuration): Map<string, Fact<Role>> {
  return new Map(
    [guessed(config.text), ...serverLists(config)].flatMap(({ value, source }) =>
      Array.from(
        value.matchAll(/(?<=^|[\s=,;])([\w-]+)[\w.-]*:\d+:\d+:observer/g),
        ([, host = '']) => [host, { value: { votes: false }, source }] as const,
      ),
    ),
  )
}
