import { eachZone } from '../../fixtures/index.ts'

/** Takes each zone away from a database that already runs: `npx zonefall run --existing NAMESPACE/NAME`. */
eachZone()
