import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'
import { serverLists } from './settings.ts'

export const ZOOKEEPER_PITFALLS: Pitfalls = {
  probes: {
    countsOthers: /zk_(synced_)?followers/,
    instead: "exec: { command: [sh, -c, 'echo ruok | nc 127.0.0.1 2181 | grep imok'] }",
  },
  memberLists: serverLists,
  listsAllVoters: () => true,
}
