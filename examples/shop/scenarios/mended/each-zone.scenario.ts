import { eachZone } from 'zonefall'

/** Do the database and the mended shop survive the loss of each zone? */
eachZone({ capabilities: ['cloudnative-pg'] })
