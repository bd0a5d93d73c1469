import { eachZone } from 'zonefall'

/** The database survives the loss of the primary's zone, but the shop doesn't. */
eachZone({ capabilities: ['cloudnative-pg'] })
