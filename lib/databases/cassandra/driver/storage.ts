import cassandra from 'cassandra-driver'
import type { Client } from 'cassandra-driver'
import { firstFew } from '../../../base/std/list-of.ts'
import type { Address, DatabaseLogin, StorageReport } from '../../../base/model/driver.ts'
import { pinnedClient } from './pinned-client.ts'

const KEYSPACES = 'SELECT keyspace_name, durable_writes FROM system_schema.keyspaces'
const SETTING = 'SELECT value FROM system_views.settings WHERE name = ?'

/** Which keyspaces skip the commit log, and where a node writes. */
export async function inspect(
  to: Pick<Address, 'port'> & { readonly login: DatabaseLogin },
): Promise<StorageReport> {
  const client = pinnedClient(to.port, to.login)
  try {
    const { rows } = await client.execute(KEYSPACES, [], { fetchSize: 100_000 })
    const names = rows
      .filter((row) => row.get('durable_writes') === false)
      .map((row) => String(row.get('keyspace_name')))
    const data = await pathsIn(client, 'data_file_directories')
    const log = await pathsIn(client, 'commitlog_directory')
    const loss = {
      id: 'no-durable-writes',
      text: `These keyspaces skip the commit log, so a node that crashes loses all that it has not flushed: ${firstFew(names.toSorted(), 5)}.`,
      fix: 'Run ALTER KEYSPACE … WITH durable_writes = true on each, and then nodetool flush.',
    }
    return {
      ...(data.length > 0 && { directories: [...data, ...log] }),
      losses: names.length === 0 ? [] : [loss],
    }
  } finally {
    await client.shutdown()
  }
}

/** Empty before Cassandra 4, and for a login that may not read the settings. */
async function pathsIn(client: Client, setting: string): Promise<string[]> {
  try {
    const { rows } = await client.execute(SETTING, [setting])
    // A list is `[/a, /b]` or `["/a","/b"]`, depending on the version.
    const words = String(rows[0]?.get('value')).split(/[[\]",]/)
    return words.map((word) => word.trim()).filter((word) => word.startsWith('/'))
  } catch (error) {
    if (error instanceof cassandra.errors.ResponseError) return []
    throw error
  }
}
