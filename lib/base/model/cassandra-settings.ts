import { z } from 'zod'

/** The consistency levels at which Cassandra serves both reads and writes. */
export const consistencySchema = z.enum([
  'ONE',
  'TWO',
  'THREE',
  'QUORUM',
  'ALL',
  'LOCAL_ONE',
  'LOCAL_QUORUM',
  'EACH_QUORUM',
])
export type ConsistencyLevel = z.infer<typeof consistencySchema>

/** A keyspace's replication as in CQL: `{ class: 'NetworkTopologyStrategy', dc1: 3 }`. */
export const replicationSchema = z
  .record(z.string(), z.union([z.string(), z.number()]))
  .refine(({ class: strategy, ...copies }) => {
    const names = Object.keys(copies)
    const isComplete =
      strategy === 'SimpleStrategy'
        ? names.join() === 'replication_factor'
        : strategy === 'NetworkTopologyStrategy' && names.length > 0
    return isComplete && Object.values(copies).every((count) => /^\d+$/.test(String(count)))
  }, "must be like { class: 'NetworkTopologyStrategy', dc1: 3 } or { class: 'SimpleStrategy', replication_factor: 3 }")
export type ReplicationOptions = z.infer<typeof replicationSchema>
