import type { DatabaseHooks } from '../hooks.ts'
import { cassandra } from './database.ts'
import { cassandraZoneTest } from './zone-test.ts'

const hooks: DatabaseHooks = {
  deployment: (defaults) => ({ ...defaults, ...cassandra, startsTogether: false }),
  trial: (defaults) => ({ ...defaults, ...cassandraZoneTest }),
}

// oxlint-disable-next-line import/no-default-export -- the definition names this module
export default hooks
