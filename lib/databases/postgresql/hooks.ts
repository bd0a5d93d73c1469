import type { DatabaseHooks } from '../hooks.ts'
import { postgresql } from './database.ts'
import { postgresqlZoneTest } from './zone-test.ts'

const hooks: DatabaseHooks = {
  deployment: (defaults) => ({ ...defaults, ...postgresql, startsTogether: false }),
  trial: (defaults) => ({ ...defaults, ...postgresqlZoneTest }),
}

// oxlint-disable-next-line import/no-default-export -- the definition names this module
export default hooks
