import type { DatabaseHooks } from '../hooks.ts'
import { mysql } from './database.ts'
import { mysqlZoneTest } from './zone-test.ts'

const hooks: DatabaseHooks = {
  deployment: (defaults) => ({ ...defaults, ...mysql, startsTogether: false }),
  trial: (defaults) => ({ ...defaults, ...mysqlZoneTest }),
}

// oxlint-disable-next-line import/no-default-export -- the definition names this module
export default hooks
