import { posix } from 'node:path'
import { derived, type Fact } from '../../base/model/fact.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'
import {
  byPublisher,
  type DataDirectory,
  type Storage,
  type StoringServer,
} from '../../discovery/topology/storage.ts'
import { CASSANDRA } from './settings.ts'

const FILES: Dialect = { ...CASSANDRA, ignoresVariables: () => true }

export const CASSANDRA_STORAGE: Storage = {
  program: /^(cassandra|scylla)$/,
  directories: directoriesOf,
  hazards: [
    {
      id: 'no-durable-writes',
      severity: 'high',
      isRunOnly: true,
      summary: "A keyspace skips Cassandra's commit log.",
    },
  ],
}

/** The directories of the data and of the commit log. */
export function directoriesOf(
  server: Pick<StoringServer, 'config' | 'repository'>,
): DataDirectory[] {
  const { config } = server
  const settings = config.settings(CASSANDRA)
  // Docker's image turns only a few variables into settings, and none of these.
  const fromFiles = config.settings(FILES)
  const named = (setting: string, folder: string): Fact<string>[] => {
    const own = (server.repository.startsWith('library/') ? fromFiles : settings).resolved(setting)
    const roots = own.length > 0 ? [] : settings.resolved('cassandra.storagedir')
    return [...own, ...roots.map((root) => derived(posix.join(root.value, folder), root))]
  }
  const product = server.repository.endsWith('/scylladb') ? 'scylladb' : 'cassandra'
  const defaults = (folder: string): ReturnType<typeof byPublisher> =>
    byPublisher(
      server,
      { library: `/var/lib/cassandra/${folder}`, bitnami: `/bitnami/${product}/data/${folder}` },
      `/cassandra_data/${folder}`,
      `/var/lib/scylla/${folder}`,
    )
  const ofBitnami = server.repository.startsWith('bitnami')
    ? config.variables(/^CASSANDRA_COMMITLOG_DIR$/)
    : []
  return [
    { named: named('data_file_directories', 'data'), ...defaults('data') },
    {
      named: [...named('commitlog_directory', 'commitlog'), ...ofBitnami],
      ...defaults('commitlog'),
    },
  ]
}
