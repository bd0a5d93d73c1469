import { derived, type Fact, isCertain, parsed } from '../../base/model/fact.ts'
import { NO_CRASH_SAFETY } from '../../base/model/hazards.ts'
import {
  byPublisher,
  type DataDirectory,
  type ShownLoss,
  type Storage,
  type StoringServer,
} from '../../discovery/topology/storage.ts'
import type { Surroundings } from '../../discovery/topology/surroundings.ts'
import { specOf } from './cloudnative-pg/cluster-spec.ts'
import { CLUSTER_LABEL } from './cloudnative-pg/mode.ts'
import { LOGICAL_SLOTS, USUAL_DIRECTORIES } from './losses.ts'
import { PATRONI } from './patroni/mode.ts'
import { askRewind, NO_REWIND, rewindLosses } from './patroni/rewind.ts'
import { POSTGRES } from './settings.ts'

const HOME = '/var/lib/postgresql'

export const POSTGRESQL_STORAGE: Storage = {
  program: /^(postgres|patroni)$/,
  directories: (server) => [
    { named: namedDirectory(server), ...defaultsOf(server) },
    { named: server.config.variables(/^POSTGRES(QL)?_INITDB_WAL_?DIR$/) },
  ],
  losses: (server, database, around) => [
    ...crashLosses(server, around),
    ...rewindLosses(server.config, database),
  ],
  ask: askRewind,
  hazards: [
    NO_REWIND,
    LOGICAL_SLOTS,
    {
      id: 'unlogged-tables',
      severity: 'high',
      isRunOnly: true,
      summary: 'PostgreSQL has an unlogged table or sequence, which a crash or a failover empties.',
    },
  ],
}

function namedDirectory({ config }: StoringServer): Fact<string>[] {
  const settings = config.settings(POSTGRES)
  const byPrecedence = [
    config.variables(/^PATRONI_POSTGRESQL_DATA_DIR$/),
    config.settings(PATRONI).resolved('postgresql.data_dir'),
    settings.resolved('data_directory'),
    // The flag -D. With a number, it is the level of debugging.
    settings.matching(/^d$/).filter(({ value }) => value.startsWith('/')),
    config.variables(/^(PGDATA|POSTGRESQL_DATA_DIR)$/),
    config.variables(/^PGROOT$/).map((root) => derived(`${root.value}/data`, root)),
  ]
  return byPrecedence.find((facts) => facts.some(isCertain)) ?? byPrecedence.flat()
}

/** Docker's image moved its data with version 18. A tag without a number may be either. */
function defaultsOf(server: StoringServer): Omit<DataDirectory, 'named'> {
  const major = Number(/:(\d+)[^/]*$/.exec(server.container.image?.split('@')[0] ?? '')?.[1])
  if (server.repository !== 'library/postgres' || Number.isNaN(major))
    return byPublisher(
      server,
      { bitnami: '/bitnami/postgresql/data' },
      ...USUAL_DIRECTORIES,
      '/var/lib/pgsql/data',
    )
  if (major >= 18) return { byDefault: `${HOME}/${major}/docker` }
  return { byDefault: `${HOME}/data`, imageVolume: `${HOME}/data` }
}

function crashLosses({ part, config }: StoringServer, around: Surroundings): ShownLoss[] {
  const cluster = config.label(CLUSTER_LABEL)
  const spec = specOf(cluster && around.object('Cluster', part.shared.namespace, cluster))
  return ['fsync', 'full_page_writes'].flatMap((name) => {
    const off = [
      parsed(!/^(off?|f|false|no?|0)$/i.test(String(spec?.postgresql?.parameters?.[name]))),
      ...config.settings(POSTGRES).booleans(name),
      ...['bootstrap.dcs.', ''].flatMap((path) =>
        config.settings(PATRONI).booleans(`${path}postgresql.parameters.${name}`),
      ),
    ].filter(({ value }) => !value)
    if (off.length === 0) return []
    return {
      id: NO_CRASH_SAFETY.id,
      severity: off.some(isCertain) ? 'medium' : 'low',
      text: `${part.name} turns off ${name}, so a power cut can corrupt the whole database.`,
      fix: `Turn on ${name}.`,
    }
  })
}
