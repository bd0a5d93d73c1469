import type { ReplicationOptions } from '../../../base/model/cassandra-settings.ts'

export function cqlString(text: string): string {
  return `'${text.replaceAll("'", "''")}'`
}

/** Always in quotes, because a name may have capitals or be a keyword. */
export function cqlName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`
}

/** The text after `WITH replication =`. */
export function cqlReplication(options: ReplicationOptions): string {
  const entries = Object.entries(options).map(
    ([key, value]) => `${cqlString(key)}: ${typeof value === 'number' ? value : cqlString(value)}`,
  )
  return `{${entries.join(', ')}}`
}
