import { bestSource } from '../../base/model/fact.ts'
import { ownFile } from '../../base/std/installation.ts'
import type { Mode, System } from '../../discovery/topology/system.ts'
import { CLOUDNATIVE_PG, CLUSTER_LABEL } from './cloudnative-pg/mode.ts'
import { CLUSTER, POOLER } from './cloudnative-pg/resources.ts'
import { postgresqlFacts } from './facts.ts'
import { crunchyOutlines, zalandoOutlines } from './outlines.ts'
import { PATRONI_ON_KUBERNETES, PATRONI_WITH_STORE } from './patroni/mode.ts'
import { STORE_IN_ONE_ZONE, STORE_NOT_FOUND } from './patroni/store-rules.ts'
import { POSTGRES } from './settings.ts'
import { POSTGRESQL_PITFALLS } from './pitfalls.ts'
import { SLOT_FILLS_DISK } from './slot-rule.ts'
import { CLOUDNATIVE_PG_OBJECTS } from './cloudnative-pg/objects.ts'
import { POSTGRESQL_CLIENTS } from './clients.ts'
import { POSTGRESQL_STORAGE } from './storage.ts'

const FIXED_HOST = /-(0|primary|master)\b/

const WITH_OTHER_MANAGER: Mode = {
  title: 'PostgreSQL with repmgr or pg_auto_failover',
  decides: 'unknown',
  shownBy: (config) => bestSource(config.hasImage(/repmgr/), config.mentions(/repmgr|pg_autoctl/i)),
}

const FIXED_PRIMARY: Mode = {
  title: 'PostgreSQL with a fixed primary',
  decides: 'fixed',
  shownBy: (config) =>
    bestSource(
      config.variables(/REPLICATION_MODE$/, /^(master|slave)/),
      config
        .settings(POSTGRES)
        .values('primary_conninfo')
        .filter(({ value }) => FIXED_HOST.test(value)),
      config.mentions(new RegExp(`(pg_basebackup|primary_conninfo).*${FIXED_HOST.source}`)),
    ),
  read: () => ({
    failover: {
      fix: `Use CloudNativePG or Patroni with 3 servers in 3 zones, as ${ownFile('manifests/postgresql-sync')} does.`,
    },
  }),
}

export const postgresqlSystem: System = {
  name: 'postgresql',
  title: 'PostgreSQL',
  definition: postgresqlFacts,
  pitfalls: POSTGRESQL_PITFALLS,
  precedence: 'first',
  rules: [STORE_IN_ONE_ZONE, STORE_NOT_FOUND, SLOT_FILLS_DISK],
  portNames: ['postgres', 'postgresql'],
  imageOfChart: (chart, repository) =>
    chart === 'pg-db' || (chart === 'cluster' && /cloudnative-pg|cnpg/.test(repository))
      ? 'postgres'
      : undefined,
  storage: POSTGRESQL_STORAGE,
  clients: POSTGRESQL_CLIENTS,
  onLab: { sizes: [{ name: /shared[_-]buffers/, unitBytes: 8192 }] },
  products: [
    {
      title: 'PostgreSQL',
      image:
        /^(postgres(ql)?(-repmgr)?|postgis|pgvector|timescaledb(-ha)?|spilo.*|patroni|crunchy-postgres.*)$/,
      word: 'postgres',
    },
  ],
  operators: [
    {
      repository: 'cloudnative-pg/cloudnative-pg',
      resources: [CLUSTER, POOLER],
      objects: CLOUDNATIVE_PG_OBJECTS,
      workload: {
        name: /^(cloudnative-pg|cnpg-controller-manager)$/,
        selector: 'app.kubernetes.io/name=cloudnative-pg',
        manages: (workload) => workload.hasLabel(CLUSTER_LABEL),
        promotes: true,
      },
    },
    {
      repository: 'zalando/postgres-operator',
      outlines: zalandoOutlines,
      kinds: { 'postgresql.acid.zalan.do': 'postgres' },
      workload: {
        name: /^postgres-operator$/,
        manages: (workload) => workload.hasLabel(/^application$/, /^spilo$/),
        runsAlone: true,
      },
    },
    {
      repository: 'CrunchyData/postgres-operator',
      outlines: crunchyOutlines,
      kinds: { 'PostgresCluster.postgres-operator.crunchydata.com': 'postgres' },
      workload: {
        name: /^postgres-operator$/,
        manages: (workload) => workload.hasLabel(/^postgres-operator\.crunchydata\.com\/cluster$/),
      },
    },
    {
      repository: 'percona/percona-postgresql-operator',
      kinds: { 'PerconaPGCluster.pgv2.percona.com': 'postgres' },
    },
    { repository: 'ongres/stackgres', kinds: { 'SGCluster.stackgres.io': 'postgres' } },
    {
      repository: 'reactive-tech/kubegres',
      kinds: { 'Kubegres.kubegres.reactive-tech.io': 'postgres' },
    },
  ],
  isMarked: (workload) =>
    workload.hasLabel(/^cnpg\.io\/podRole$/, /^instance$/) ||
    workload.hasLabel(/^cnpg\.io\/instanceRole$/) ||
    workload.hasLabel(/^application$/, /^spilo$/) ||
    workload.variables(/^PATRONI_/).length > 0,
  clusterLabels: ['cnpg.io/cluster', 'postgres-operator.crunchydata.com/cluster', 'cluster-name'],
  ports: [5432, 6432],
  proxy: /pgbouncer|pgpool|pgcat|odyssey/,
  stockImage: {
    name: /^library\/postgres$/,
    starts: /basebackup|primary_conninfo|standby|subscription|patroni|repmgr|pg_autoctl|pglogical/i,
    prepares: /replication|wal_level|wal_senders|wal_log_hints|wal_keep/i,
  },
  setupOf: ({ images, hasOwnOperator }) =>
    !hasOwnOperator && images.some((image) => /patroni|spilo/.test(image)) ? 'patroni' : undefined,
  modes: [
    CLOUDNATIVE_PG,
    PATRONI_WITH_STORE,
    PATRONI_ON_KUBERNETES,
    WITH_OTHER_MANAGER,
    FIXED_PRIMARY,
  ],
}
