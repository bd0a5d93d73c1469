import type { Database } from './databases.ts'
import type { Part } from './parts.ts'

/** The workloads of a database, by what a run does with them. */
export interface WorkloadRoles {
  /** They have the data. One without pods counts, because it may be scaled up. */
  readonly servers: readonly Part[]
  /** They only vote or watch. */
  readonly witnesses: readonly Part[]
}

/** @param proxies those of all databases, which may be workloads of this one */
export function workloadRoles(database: Database, proxies: ReadonlySet<Part>): WorkloadRoles {
  const withData = new Set(database.servers)
  const { servers = [], witnesses = [] } = Object.groupBy(
    database.parts.filter((part) => !proxies.has(part)),
    ({ members }) =>
      members.length === 0 || members.some((one) => withData.has(one)) ? 'servers' : 'witnesses',
  )
  return { servers, witnesses }
}
