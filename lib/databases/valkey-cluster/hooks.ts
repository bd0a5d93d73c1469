import type { DatabaseHooks } from '../hooks.ts'
import { clusterZoneTest } from './zone-test.ts'

// oxlint-disable-next-line import/no-default-export -- the definition names this module
export default { trial: clusterZoneTest } satisfies DatabaseHooks
