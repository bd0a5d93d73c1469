/** Known facts for a new config file. */
export interface TemplateFacts {
  readonly namespace?: string
  readonly target?: 'eks' | 'kubeconfig'
  readonly context?: string
  readonly clusterName?: string
  readonly region?: string
  readonly account?: string
  readonly nodeGroups?: readonly string[]
  /** The cluster's version. */
  readonly kubernetes?: string
}

/**
 * A `zonefall.config.ts` that explains all settings; those with unknown values are commented out.
 */
export function configTemplate(facts: TemplateFacts = {}): string {
  const { target, context, clusterName, region, account, nodeGroups } = facts
  const line = (name: string, value: string | undefined, example: string): string =>
    value === undefined ? `// ${name}: ${quote(example)},` : `${name}: ${quote(value)},`
  const groups = nodeGroups ?? []
  return `import { defineConfig } from 'zonefall/config'

/**
 * Settings for all runs from this folder. Options and environment variables (ZONEFALL_*) override
 * them. All of them are optional. They can't allow more than the cluster's consent does.
 */
export default defineConfig({
  // The target of commands without --target: 'lab', 'eks', or 'kubeconfig' (any cluster, without EC2).
  ${line('target', target, 'eks')}

  // Default: KUBECONFIG, then ~/.kube/config.
  // kubeconfig: './staging.kubeconfig',
  // Runs with another --context are refused. You still have to name it on the command line.
  ${line('context', context, 'staging')}
  // Runs on another cluster are refused.
  cluster: {
    ${line('name', clusterName, 'staging')}
    ${line('region', region, 'us-east-1')}
    ${line('account', account, '123456789012')}
  },
  // The AWS profile. Default: the context's role, or else AWS_PROFILE, or else the context's profile.
  // profile: 'staging',

  // A run touches only nodes of these groups. The consent must name them, too.
  ${groups.length === 0 ? "// nodeGroups: ['chaos']," : `nodeGroups: [${groups.map(quote).join(', ')}],`}
  // A run injects only these faults. The consent must allow them, too. npx zonefall list names all.
  // faults: ['cordon-zone', 'delete-pod', 'power-cut', 'zone-outage'],

  // An existing namespace. Without it, each run creates its own and deletes it.
  ${line('namespace', facts.namespace, 'chaos')}

  images: {
    // A registry that has the images under the names that they have in the manifests.
    // mirror: '123456789012.dkr.ecr.us-east-1.amazonaws.com/mirror',
    // A Secret of type kubernetes.io/dockerconfigjson in the namespace zonefall. Each run copies it
    // into its own namespace. If you set \`namespace\` above, the Secret must be in that one.
    // pullSecret: 'mirror-pull',
  },

  // On the lab, 'auto' pulls the images of your manifests, and falls back on the lab's own builds.
  // 'real' never falls back, and 'own' prefers those builds.
  // labImages: 'auto',
  // Your cluster's version of Kubernetes, for the lab.
  // kubernetes: '1.33',

  // The operators that a run installs on the lab, in this order: manifests or Helm charts.
  // operators: [{ path: './operator-chart', values: ['./operator.yaml'], namespace: 'operators', name: 'operator' }],

  // What the cluster's admission rules demand of zonefall's own pods.
  // pods: {
  //   labels: { team: 'storage' },
  //   annotations: { owner: 'storage@example.com' },
  //   resources: {
  //     requests: { cpu: '50m', memory: '64Mi', 'ephemeral-storage': '10Mi' },
  //     limits: { cpu: '1', memory: '512Mi', 'ephemeral-storage': '1Gi' },
  //   },
  // },

  // Databases that zonefall doesn't know by itself, each made with defineDatabase().
  // definitions: [],

  databases: {
    cassandra: {
      // Your own manifests instead of zonefall's.
      // manifests: './deploy/cassandra',
      // Secrets with the login and the certificates of the clients. A run looks for them in the
      // manifests and in the database's namespace, or copies them from the namespace zonefall. The
      // default keys are those of kubernetes.io/basic-auth and cert-manager.
      // credentials: { secret: 'cassandra-login', usernameKey: 'username', passwordKey: 'password' },
      // Without \`serverName\`, every certificate from the CA is accepted.
      // tls: { secret: 'cassandra-tls', caKey: 'ca.crt', certKey: 'tls.crt', keyKey: 'tls.key', serverName: 'cassandra' },
      // What your applications use, and the replication of keyspaces that the manifests don't create.
      // consistency: 'LOCAL_QUORUM',
      // replication: { class: 'NetworkTopologyStrategy', dc1: 3 },
      // A short form of \`load\`. The read returns all ids of a key.
      // statements: {
      //   write: 'INSERT INTO shop.orders (customer, id) VALUES (:key, :id)',
      //   read: 'SELECT id FROM shop.orders WHERE customer = :key',
      //   keyType: 'text',
      //   idType: 'uuid',
      // },
    },
    // The same for MySQL; a Secret may have only a password. Then the Services that applications
    // use. By default, a run finds them.
    // mysql: {
    //   credentials: { secret: 'mysql-root', username: 'root', database: 'shop' },
    //   load: './orders.load.ts',
    //   writesTo: 'mysql-router:6446',
    //   readsFrom: 'mysql-router:6447',
    // },
    // The key of a helper's own password, such as Sentinel's.
    // valkey: { credentials: { secret: 'valkey-login', helperPasswordKey: 'sentinel-password' } },
    // A setup with a name of your own. Its scenarios are in scenarios/orders/. Without \`database\`,
    // zonefall recognizes it in the manifests.
    // orders: { manifests: './deploy/orders', database: 'postgresql' },
    // Your real load: the operations a second of all zones together, and the data that fills the database.
    // stock: { manifests: './deploy/stock', rate: 3000, size: '2Gi' },
    // A search for the most load that two zones carry.
    // sales: { manifests: './deploy/sales', rate: 3000, headroom: true },
    // A Helm chart, and the files with its values.
    // payments: { manifests: './charts/payments', values: ['./production.yaml'] },
    // What the deployed pods may reach besides each other, DNS, the API server and the operator.
    // search: { manifests: './deploy/search', egress: [{ namespace: 'vault' }, { cidr: '10.1.2.0/24', ports: [443] }] },
    // Manifests that lead to no live data, for a cluster that enforces no NetworkPolicies.
    // sessions: { manifests: './deploy/sessions', allowUnisolated: true },
    // Options of the driver, as your applications have them.
    // mongodb: { options: { w: 'majority' } },
    // A database that already runs, its port for clients, and the labels by which its NetworkPolicy lets clients in.
    // carts: { existing: 'shop/carts', port: 6379, clientLabels: { 'carts-client': 'true' } },
    // A copy of a database that runs in the cluster of --context, on the lab. Manifests add objects to it.
    // ledger: { copyOf: 'shop/ledger', manifests: './ledger-schema.yaml' },
    // The service that uses a database. Clients call it too, and it must survive as well.
    // checkout: { manifests: './deploy', application: { url: 'http://shop:8080', load: './shop.load.ts' } },
    // The short form needs only \`url\` and \`read\`. With \`write\`, the clients find lost writes.
    // shop: {
    //   manifests: './deploy',
    //   application: {
    //     url: 'https://shop:8443',
    //     read: 'GET /probe/{run}/{set}',
    //     write: 'PUT /probe/{run}/{set}/{id}',
    //     remove: 'DELETE /probe/{run}',
    //     headers: { Authorization: { secret: 'shop-login', key: 'header' } },
    //     tls: { secret: 'shop-tls', caKey: 'ca.crt', certKey: 'tls.crt', keyKey: 'tls.key', serverName: 'shop' },
    //   },
    // },
  },

  // For the scenarios of migrations: a Cassandra on EC2 instances outside the cluster, one in each
  // zone. The scenarios write to it, drain it and restart it, so don't name one that anybody needs.
  // legacy: {
  //   instances: ['i-0aaaaaaaaaaaaaaaa', 'i-0bbbbbbbbbbbbbbbb', 'i-0cccccccccccccccc'],
  //   onInstance: 'ssh ec2-user@{address} sudo',
  //   restart: 'systemctl restart cassandra',
  //   data: '/var/lib/cassandra',
  // },

  goals: {
    // For how many seconds in all reads, or writes, may fail or be slow. If the fault takes a zone away,
    // the clients in that zone count only once it is back.
    // rto: '60s',
    // The acknowledged writes that may be lost. 0: none; '10s': those from the last 10 s before the fault.
    // rpo: 0,
    // The 99th percentile of the latency during a fault, apart from its failover.
    // p99: '250ms',
    // The time from a heal until the returned servers have all earlier writes.
    // catchUp: '5m',
    // So many times your rate must be carried without a zone.
    // headroom: 1.5,
  },

  // Risks that no trial can clear, and that you accept. Otherwise such a risk makes the answer unknown.
  // accept: ['ID-OF-THE-RISK'],

  budgets: {
    // Runs that may cost more are refused. The cost includes the cluster's hours.
    // usd: 5,
    // After this time, a run stops, undoes everything and reports.
    // timeLimit: '2h',
    // How many nodes one fault may hit at once.
    // maxBlastRadius: 10,
  },

  // Runs that would touch production are refused. These patterns recognize it: \`keys\` and
  // \`values\` in tags and labels of clusters, nodes, volumes and namespaces, and \`names\` of
  // contexts, clusters, node groups and namespaces. Upper and lower case are the same.
  production: {
    // keys: ['environment', 'env', 'stage'],
    // values: '^prod',
    // names: '(^|[-_./])prod(uction)?([-_./]|$)',
  },
})
`
}

export function quote(text: string): string {
  const escaped = JSON.stringify(text).slice(1, -1)
  return `'${escaped.replaceAll(String.raw`\"`, '"').replaceAll("'", String.raw`\'`)}'`
}
