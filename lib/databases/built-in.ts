import type { DatabaseFacts } from '../model/database-facts.ts'
import { cassandraFacts } from './cassandra/facts.ts'
import { mongodbFacts } from './mongodb/facts.ts'
import { mysqlFacts } from './mysql/facts.ts'
import { postgresqlFacts } from './postgresql/facts.ts'
import { valkeyFacts } from './valkey/facts.ts'

/** Every database that comes with zonefall. Each entry point hands them to `setBuiltInDatabases`. */
export const BUILT_IN_DATABASES: readonly DatabaseFacts[] = [
  cassandraFacts,
  mysqlFacts,
  postgresqlFacts,
  valkeyFacts,
  mongodbFacts,
]
