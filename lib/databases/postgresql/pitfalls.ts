import type { Pitfalls } from '../../topology/pitfalls.ts'
import { pgbouncerHosts, pgbouncerTimeoutFix } from './pgbouncer.ts'

export const POSTGRESQL_PITFALLS: Pitfalls = {
  probes: {
    countsMembers:
      /\bpatronictl\b.*\blist\b[^]*(wc -l|grep -\w*c|\blength\b)|\/cluster\b[^]*\blength\b/,
    countsOthers: /count\(.*pg_stat_replication/i,
    instead: 'exec: { command: [pg_isready] }',
  },
  proxyHosts: pgbouncerHosts,
  proxyTimeoutFix: pgbouncerTimeoutFix,
}
