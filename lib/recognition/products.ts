/** A database product, as the name of its image shows it. */
export interface Product {
  readonly title: string
  /** Matches `shortName` of an image. */
  readonly image: RegExp
  /** The database in zonefall's list that tests it. */
  readonly engine?: string
  /** The product whose protocol it speaks, although it replicates in another way. */
  readonly looksLike?: string
  /** Set if it often serves another database, as a cache or to elect a primary. */
  readonly isAuxiliary?: true
}

const PRODUCTS: readonly Product[] = [
  {
    title: 'Cassandra',
    image: /^(cassandra|cass-management-api|dse-server)$/,
    engine: 'cassandra',
  },
  { title: 'MySQL', image: /^(mysql|percona)(-server)?$|^community-server$/, engine: 'mysql' },
  { title: 'MariaDB', image: /^mariadb(-galera)?$/, engine: 'mysql' },
  { title: 'Percona XtraDB Cluster', image: /^percona-xtradb-cluster$/, engine: 'mysql' },
  {
    title: 'PostgreSQL',
    image: /^(postgres(ql)?(-repmgr)?|postgis|pgvector|timescaledb(-ha)?|spilo.*|patroni)$/,
    engine: 'postgresql',
  },
  {
    title: 'MongoDB',
    image: /^(mongo|mongodb(-(community|enterprise)-server)?|percona-server-mongodb)$/,
    engine: 'mongodb',
  },
  { title: 'Valkey', image: /^valkey$/, engine: 'valkey', isAuxiliary: true },
  { title: 'Redis', image: /^redis(-stack(-server)?)?$/, engine: 'valkey', isAuxiliary: true },
  { title: 'etcd', image: /^etcd$/, engine: 'etcd', isAuxiliary: true },
  { title: 'ZooKeeper', image: /^(cp-)?zookeeper$/, isAuxiliary: true },
  { title: 'Consul', image: /^consul$/, isAuxiliary: true },
  { title: 'RabbitMQ', image: /^rabbitmq$/, isAuxiliary: true },
  { title: 'Kafka', image: /^(cp-)?kafka$/, engine: 'kafka' },
  { title: 'Elasticsearch', image: /^elasticsearch$/ },
  { title: 'OpenSearch', image: /^opensearch$/ },
  { title: 'ClickHouse', image: /^clickhouse(-server)?$/ },
  { title: 'ScyllaDB', image: /^scylla(db|-enterprise)?$/, looksLike: 'Cassandra' },
  { title: 'YugabyteDB', image: /^yugabyte(db)?$/, looksLike: 'PostgreSQL or Cassandra' },
  { title: 'CockroachDB', image: /^cockroach(db)?$/, looksLike: 'PostgreSQL' },
  { title: 'CrateDB', image: /^crate(db)?$/, looksLike: 'PostgreSQL' },
  { title: 'Citus', image: /^citus$/, looksLike: 'plain PostgreSQL' },
  { title: 'TiDB', image: /^ti(db|kv)$/, looksLike: 'MySQL' },
  { title: 'Vitess', image: /^(vitess|vtgate|vttablet)$/, looksLike: 'MySQL' },
  { title: 'OceanBase', image: /^oceanbase/, looksLike: 'MySQL' },
  { title: 'SingleStore', image: /^(singlestore|memsql)/, looksLike: 'MySQL' },
  { title: 'Dolt', image: /^dolt(-sql-server)?$/, looksLike: 'MySQL' },
  { title: 'NDB Cluster', image: /^(mysql|community)-cluster$/, looksLike: 'MySQL with InnoDB' },
  { title: 'FerretDB', image: /^ferretdb$/, looksLike: 'MongoDB' },
  { title: 'sharded MongoDB', image: /^mongodb-sharded$/, looksLike: 'one replica set' },
  { title: 'Redis Cluster', image: /^redis-cluster$/, looksLike: 'Redis with one primary' },
  { title: 'Valkey Cluster', image: /^valkey-cluster$/, looksLike: 'Valkey with one primary' },
  { title: 'KeyDB', image: /^keydb$/, looksLike: 'Redis', isAuxiliary: true },
  { title: 'Dragonfly', image: /^dragonfly(db)?$/, looksLike: 'Redis', isAuxiliary: true },
  { title: 'Kvrocks', image: /^kvrocks$/, looksLike: 'Redis', isAuxiliary: true },
  { title: 'Garnet', image: /^garnet$/, looksLike: 'Redis', isAuxiliary: true },
]

/** `mysql` for `example.com/library/mysql:8.4`. */
export function shortName(image: string): string {
  return image.split('/').at(-1)?.split(/[:@]/)[0] ?? ''
}

export function productOf(image: string): Product | undefined {
  // Some makers are named only by the folder: `vitess/lite`, `singlestore/node`.
  const name = /\b(vitess|singlestore|memsql)\//.exec(image)?.[1] ?? shortName(image)
  return PRODUCTS.find((product) => product.image.test(name))
}

/** The name for an answer: `MariaDB` if that is the only product of this database in the images. */
export function productTitle(
  { name, title }: { readonly name: string; readonly title: string },
  images: readonly string[],
): string {
  const [only, ...others] = new Set(images.map(productOf).filter((one) => one?.engine === name))
  return only && others.length === 0 ? only.title : title
}
