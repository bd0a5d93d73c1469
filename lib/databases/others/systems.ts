import type { Operator, Product, System } from '../../discovery/topology/system.ts'

function named(product: Product, ...operators: readonly Operator[]): System {
  return { name: product.title.toLowerCase(), title: product.title, products: [product], operators }
}

const LIKE_REDIS = { looksLike: 'Redis', isAuxiliary: true, keepsData: true } as const

/** Products that zonefall only names, so that no driver takes them for the database they look like. */
export const OTHER_SYSTEMS: readonly System[] = [
  named({ title: 'ClickHouse', image: /^clickhouse(-server)?$/, keepsData: true }),
  named({
    title: 'YugabyteDB',
    image: /^yugabyte(db)?$/,
    looksLike: 'PostgreSQL or Cassandra',
    keepsData: true,
  }),
  named({ title: 'CrateDB', image: /^crate(db)?$/, looksLike: 'PostgreSQL', keepsData: true }),
  named({ title: 'Citus', image: /^citus$/, looksLike: 'plain PostgreSQL', keepsData: true }),
  named(
    { title: 'TiDB', image: /^ti(db|kv)$/, looksLike: 'MySQL' },
    { repository: 'pingcap/tidb-operator', kinds: { 'TidbCluster.pingcap.com': 'tidb' } },
  ),
  named(
    {
      title: 'Vitess',
      image: /^(vitess|vtgate|vttablet)$/,
      folder: /\bvitess\//,
      looksLike: 'MySQL',
    },
    {
      repository: 'planetscale/vitess-operator',
      kinds: { 'VitessCluster.planetscale.com': 'vitess' },
    },
  ),
  named({ title: 'OceanBase', image: /^oceanbase/, looksLike: 'MySQL' }),
  named({
    title: 'SingleStore',
    image: /^(singlestore|memsql)/,
    folder: /\b(singlestore|memsql)\//,
    looksLike: 'MySQL',
  }),
  named({ title: 'Dolt', image: /^dolt(-sql-server)?$/, looksLike: 'MySQL' }),
  named({
    title: 'NDB Cluster',
    image: /^(mysql|community)-cluster$/,
    looksLike: 'MySQL with InnoDB',
  }),
  named({ title: 'FerretDB', image: /^ferretdb$/, looksLike: 'MongoDB' }),
  named({ title: 'KeyDB', image: /^keydb$/, ...LIKE_REDIS }),
  named({ title: 'Dragonfly', image: /^dragonfly(db)?$/, word: 'dragonfly', ...LIKE_REDIS }),
  named({ title: 'Kvrocks', image: /^kvrocks$/, ...LIKE_REDIS }),
  named({ title: 'Garnet', image: /^garnet$/, ...LIKE_REDIS }),
]
