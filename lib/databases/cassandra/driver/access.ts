import type { OperationAccess } from '../../../traffic/driver/client/access.ts'
import type { CONSISTENCY_CODE } from './consistency-code.ts'
import { LOAD_KEYSPACE } from './load-schema.ts'

export type CassandraOptions = {
  readonly consistency: keyof typeof CONSISTENCY_CODE
  /** Operations go to each node of this datacenter in turn, whatever its zone is; absent: of all. */
  readonly datacenter?: string
  /** For `setUp`: see `loadSchema`. */
  readonly schema?: { readonly replication: string; readonly tableOptions: string }
  /** The time limit for an answer. */
  readonly readTimeoutMs?: number
}

/** The client library's own time limits end an operation long before. */
const DEADLINE_MS = 45_000

/**
 * How clients reach the tables of LOAD_KEYSPACE.
 *
 * @param contactPoint `HOST`, or `HOST:PORT` if its port differs from that of the nodes
 */
export function cassandraAccess(
  contactPoint: string,
  port: number,
  options: CassandraOptions,
): OperationAccess {
  const fixed = { system: 'cassandra', dataName: LOAD_KEYSPACE, deadlineMs: DEADLINE_MS }
  return { ...fixed, writesTo: contactPoint, port, options }
}
