import { eachZone } from '../../fixtures/index.ts'

/** Takes each zone away in turn. `npx zonefall run --manifests PATH` runs this test. */
eachZone({ tags: ['kafka'], partition: 'first' })
