/** What scripts may say to MongoDB. */
import type { Client } from '../../discovery/server-config/requests.ts'

/** JavaScript is only searched as text: for a call about the replica set or the server that no rule reads. */
const UNKNOWN_CALL =
  /^\$|\bload\(|\brs\.(?!(initiate|add|addArb|conf|config|reconfig|status|isMaster|hello|stepDown|secondaryOk|slaveOk)\()\w+\(|\bfsyncLock\b|\b(admin|run)Command\((?!\W*(ping|hello|isMaster|ismaster|replSetGetStatus|[gs]etDefaultRWConcern|shutdown)\b)/

export const MONGODB_CLIENTS: readonly Client[] = [
  {
    program: /^mongo(sh)?$/,
    language: { option: /^--eval=?/, files: /\.js$/ },
    understands: ({ text }) => !UNKNOWN_CALL.test(text),
    leaves: /\brs\.remove\(/,
  },
]
