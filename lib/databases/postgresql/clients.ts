/** What scripts may say to PostgreSQL and Patroni. */
import type { Client } from '../../discovery/server-config/requests.ts'

const HARMLESS =
  /^(SELECT|SHOW|SET|CREATE|ALTER|DROP|TRUNCATE|INSERT|UPDATE|DELETE|GRANT|REVOKE|COMMENT|DO|BEGIN|COMMIT|CHECKPOINT|ANALYZE|VACUUM|REINDEX|REFRESH)\b|^\\(?!i)/i
/** What decides a failover or a crash, except `synchronous_commit`, which the rules read from any script. */
const NOT_HARMLESS =
  /\bALTER SYSTEM (RE)?SET (\W|ALL|synchronous_standby|fsync|full_page|wal_|max_(wal|repl)|primary_|recovery_|hot_standby|default_transaction)|\bUNLOGGED\b|\bpg_(promote|wal_replay_pause)\b/i

export const POSTGRESQL_CLIENTS: readonly Client[] = [
  {
    program: /^psql$/,
    language: { option: /^(-[AXqtw]*c|--command=?)/, files: /\.sql$/ },
    understands: ({ text }) => HARMLESS.test(text) && !NOT_HARMLESS.test(text),
  },
  {
    program: /^patronictl$/,
    options: /^(-[cd]|--config-file)$/,
    asks: /^(list|topology|history|show-config|version)\b/,
    understands: ({ text, role }) =>
      /^(list|topology|history|show-config|version|reload)\b/.test(text) ||
      (role === 'preStop' && /^(switchover|failover)\b/.test(text)),
  },
]
