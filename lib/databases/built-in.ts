import type { System } from '../discovery/topology/system.ts'
import { cassandraSystem } from './cassandra/system.ts'
import { cockroachdbSystem } from './cockroachdb/system.ts'
import { consulSystem } from './consul/system.ts'
import { elasticsearchSystem } from './elasticsearch/system.ts'
import { etcdSystem } from './etcd/system.ts'
import { kafkaSystem } from './kafka/system.ts'
import { mongodbSystem } from './mongodb/system.ts'
import { mysqlSystem } from './mysql/system.ts'
import { OTHER_SYSTEMS } from './others/systems.ts'
import { postgresqlSystem } from './postgresql/system.ts'
import { rabbitmqSystem } from './rabbitmq/system.ts'
import { valkeySystem } from './valkey/system.ts'
import { valkeyClusterSystem } from './valkey-cluster/system.ts'
import { zookeeperSystem } from './zookeeper/system.ts'

/** Every database that zonefall knows. Each entry point hands them to `setBuiltInDatabases`. */
export const BUILT_IN_DATABASES: readonly System[] = [
  cassandraSystem,
  mysqlSystem,
  postgresqlSystem,
  valkeySystem,
  valkeyClusterSystem,
  mongodbSystem,
  zookeeperSystem,
  kafkaSystem,
  etcdSystem,
  consulSystem,
  rabbitmqSystem,
  cockroachdbSystem,
  elasticsearchSystem,
  ...OTHER_SYSTEMS,
]
