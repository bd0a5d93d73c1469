import { eachZone } from 'zonefall'

/** Does the database of orders survive the loss of each zone? */
eachZone({ capabilities: ['cloudnative-pg'], partition: 'first' })
