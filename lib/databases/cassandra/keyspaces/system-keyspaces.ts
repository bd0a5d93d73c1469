/** Applications don't depend on these, unlike on `system_auth`. A user's keyspace may begin with `system_` too. */
export const UNNEEDED_KEYSPACES: ReadonlySet<string> = new Set([
  'system',
  'system_schema',
  'system_traces',
  'system_distributed',
  'system_cluster_metadata',
  'system_accord',
])
