import { eachZone } from 'zonefall'

/** Does etcd survive the loss of each zone, and a partition of its leader's zone? */
eachZone()
