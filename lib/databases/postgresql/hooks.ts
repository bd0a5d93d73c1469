import type { DatabaseHooks } from '../hooks.ts'
import { postgresql } from './database.ts'
import { postgresqlZoneTest } from './zone-test.ts'

const hooks: DatabaseHooks = { deployment: () => postgresql, trial: () => postgresqlZoneTest }

// oxlint-disable-next-line import/no-default-export -- the definition names this module
export default hooks
