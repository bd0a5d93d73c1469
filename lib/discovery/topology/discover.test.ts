import { expect, test } from 'vitest'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { CNPG_API } from '../../databases/postgresql/cloudnative-pg/cluster-spec.ts'
import { answersFor, KAFKA_COPIES, manifest, object } from '../survey/testing/manifests.ts'
import { assess, dataMounts, type TestObject } from '../survey/testing/objects.ts'

type Case = [string, TestObject[][], ...string[]]
const CLEAR = 'no-risk-found'
const UNKNOWN = 'cant-tell'

const env = {
  ETCD_INITIAL_CLUSTER: 'etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380',
}
const etcd = (options?: Parameters<typeof manifest>[3], count = 3): TestObject[] =>
  manifest('db', 'etcd', count, { env, ...options })
const storageClass = (fields: object): TestObject[] =>
  object('StorageClass', 'disk', { apiVersion: 'storage.k8s.io/v1', provisioner: 'x', ...fields })
const onDisk = { claim: { storageClassName: 'disk' } }
const volumes = (places: string, spec: (zone: string) => object): TestObject[] =>
  places.split(' ').flatMap((zone, index) =>
    object('PersistentVolume', `pv-${index}`, {
      spec: { storageClassName: 'disk', ...spec(zone) },
    }),
  )
const inZone = (zone: string): object => ({
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [
        { matchExpressions: [{ key: ZONE_LABEL, operator: 'In', values: [zone] }] },
      ],
    },
  },
})
const sharing = (mode: string): TestObject[][] => [
  etcd({
    kind: 'Deployment',
    spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  }),
  object('PersistentVolumeClaim', 'data', { spec: { accessModes: [mode] } }),
]
const affinity = { topologyKey: ZONE_LABEL, podAntiAffinityType: 'required' }
const cluster = (spec: object): TestObject[] =>
  object('Cluster', 'db', {
    apiVersion: CNPG_API,
    spec: { instances: 3, postgresql: { synchronous: { number: 1 } }, ...spec },
  })
const oneZone = storageClass({ parameters: { zone: 'a' } })

test.for<Case>([
  ['a class whose parameters name a zone', [etcd(onDisk), oneZone], 'majority-in-one-zone'],
  [
    'a class for the WAL in one zone',
    [cluster({ affinity, walStorage: { storageClass: 'disk' } }), oneZone],
    'data-in-one-zone',
  ],
  [
    'a class in pvcTemplate',
    [cluster({ storage: { pvcTemplate: { storageClassName: 'disk' } } }), oneZone],
    'data-in-one-zone',
  ],
  ['Longhorn', [etcd({ claim: { storageClassName: 'longhorn' } })], UNKNOWN],
  ['ReadWriteMany', [etcd({ claim: { accessModes: ['ReadWriteMany'] } })], UNKNOWN],
  [
    'written volumes in two zones',
    [etcd(onDisk), volumes('a a b', inZone)],
    'majority-in-one-zone',
  ],
  ['written volumes in three zones', [etcd(onDisk), volumes('a b c', inZone)], CLEAR],
  [
    'written volumes on NFS',
    [etcd(onDisk), volumes('a b c', () => ({ nfs: { server: 'nas' } }))],
    UNKNOWN,
  ],
  ['one disk for all pods', sharing('ReadWriteOnce'), 'majority-in-one-zone'],
  ['one file system for all pods', sharing('ReadWriteMany'), UNKNOWN],
])('storage: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const onePerZone = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: ZONE_LABEL, labelSelector: { matchLabels: { app: 'db' } } },
      ],
    },
  },
}
const kafka = (role: string): TestObject[] =>
  manifest(`db-${role}`, 'kafka', 3, {
    env: { ...KAFKA_COPIES, KAFKA_PROCESS_ROLES: role },
    labels: { all: 'db' },
    spread: { all: 'db' },
  })

test.for<Case>([
  ['three pods, one in each zone', [etcd({ spec: onePerZone })], CLEAR],
  ['five pods, one in each zone', [etcd({ spec: onePerZone }, 5)], UNKNOWN],
  [
    'one constraint for controllers and brokers',
    [kafka('controller'), kafka('broker')],
    'no-zone-spread',
  ],
  [
    'an ID of a zone',
    [etcd({ spec: { nodeSelector: { 'topology.k8s.aws/zone-id': 'use1-az1' } } })],
    'majority-in-one-zone',
  ],
  [
    'one node by affinity',
    [
      etcd({
        spec: {
          affinity: {
            nodeAffinity: {
              requiredDuringSchedulingIgnoredDuringExecution: {
                nodeSelectorTerms: [
                  {
                    matchExpressions: [
                      { key: 'kubernetes.io/hostname', operator: 'In', values: ['n'] },
                    ],
                  },
                ],
              },
            },
          },
        },
      }),
    ],
    'majority-in-one-zone',
  ],
])('spread: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const numbered = (image: string, own: Record<string, string>): TestObject[][] =>
  [1, 2, 3].map((n) =>
    manifest(`${image}${n}`, image, 1, {
      env: own,
      spec: { nodeSelector: { [ZONE_LABEL]: `z${n}` } },
    }),
  )
const sidecar = [
  { name: 'vault', image: 'vault' },
  { name: 'consul', image: 'consul', args: ['-retry-join=consul'] },
]
const meshed = [
  { name: 'linkerd-proxy', image: 'proxy' },
  { name: 'etcd', image: 'etcd', args: ['--initial-cluster=x'], volumeMounts: dataMounts('etcd') },
]
const onHost = {
  kind: 'Deployment',
  container: { volumeMounts: [{ name: 'data', mountPath: '/var/lib/postgresql/data' }] },
  spec: { volumes: [{ name: 'data', hostPath: { path: '/srv' } }] },
}
const pod = (image: string): TestObject[] =>
  object('Pod', 'db', {
    spec: {
      containers: [{ name: 'db', image, volumeMounts: dataMounts(image) }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    },
  })

test.for<Case>([
  ['a workload for each member', numbered('etcd', env), CLEAR],
  [
    'numbered servers that are strangers',
    numbered('etcd', {}),
    'single-pod',
    'single-pod',
    'single-pod',
  ],
  ['a known sidecar', [manifest('db', '', 3, { spec: { containers: sidecar } })], UNKNOWN],
  [
    'a server after the proxy of a mesh',
    [manifest('db', '', 3, { spec: { containers: meshed } })],
    CLEAR,
  ],
  ['data on the node', [manifest('db', 'postgres', 1, onHost)], 'single-pod'],
  ['a Pod with a claim', [pod('postgres')], 'single-pod'],
  ['a Pod that looks into a claim', [pod('busybox')]],
  ['Kubegres', [object('Kubegres', 'db', { apiVersion: 'kubegres.reactive-tech.io/v1' })], UNKNOWN],
])('what is a database: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const one = (image: string, options: Parameters<typeof manifest>[3]): TestObject[] =>
  manifest('in', image, 1, { kind: 'Deployment', ...options })
const patroni = manifest('db', 'patroni', 3, {
  file: 'bootstrap: { dcs: { synchronous_mode: true } }',
})

test.for<Case>([
  [
    'HAProxy on another port',
    [patroni, one('haproxy', { file: 'bind *:5000\nserver a db-0.db:5432 check port 8008' })],
    'proxy-in-one-zone',
  ],
  ['HAProxy for something else', [patroni, one('haproxy', { file: 'server a web:8080' })], CLEAR],
  [
    'mongos by its command',
    [
      manifest('db', 'mongo', 3, { file: 'replication: { replSetName: rs }' }),
      one('mongo', { container: { command: ['mongos'] } }),
    ],
    'proxy-in-one-zone',
  ],
  [
    'HAProxy before CockroachDB',
    [
      manifest('db', 'cockroach', 3, { file: '--join=db' }),
      one('haproxy', { container: { ports: [{ containerPort: 26_257 }] } }),
    ],
    'proxy-in-one-zone',
  ],
  [
    'ProxySQL as a StatefulSet',
    [manifest('db', 'mariadb-galera', 3), manifest('in', 'proxysql', 3)],
    CLEAR,
  ],
])('proxies: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

test('the fix for pods without a common label does not select the whole namespace', () => {
  const [database] = assess(...[1, 2, 3].map((n) => manifest(`etcd${n}`, 'etcd', 1, { env })))
  expect(database?.risks[0]?.fix).toMatch(
    /the label database: etcd[^]*matchLabels: \{"database":"etcd"\}/,
  )
})

const ofShop = { labels: { part: 'shop' }, spread: { part: 'shop' } }
const web = (labels: Record<string, string>): TestObject[] =>
  manifest('web', 'nginx', 6, { kind: 'Deployment', labels })
const setUp = (labels: Record<string, string>): TestObject[] =>
  manifest('set-up', 'tools', 1, { kind: 'Job', labels })
const byKeys = (...matchLabelKeys: string[]): TestObject[] => {
  const constraint = { maxSkew: 1, topologyKey: ZONE_LABEL, whenUnsatisfiable: 'DoNotSchedule' }
  const labelSelector = { matchLabels: ofShop.spread }
  return etcd({
    ...ofShop,
    spec: { topologySpreadConstraints: [{ ...constraint, labelSelector, matchLabelKeys }] },
  })
}

test.for<Case>([
  ['counts the pods of the application', [etcd(ofShop), web(ofShop.labels)], 'no-zone-spread'],
  ['leaves those pods out', [etcd(ofShop), web({})], CLEAR],
  ['counts the pod of a Job', [etcd(ofShop), setUp(ofShop.labels)], 'no-zone-spread'],
  ['leaves that pod out', [etcd(ofShop), setUp({})], CLEAR],
  ['leaves them out by a key', [byKeys('app'), web(ofShop.labels)], CLEAR],
  ['leaves them out by a hash', [byKeys('controller-revision-hash'), web(ofShop.labels)], CLEAR],
  ['has a key that they share', [byKeys('part'), web(ofShop.labels)], 'no-zone-spread'],
  [
    'has a hash that only Deployments have',
    [byKeys('pod-template-hash'), web(ofShop.labels)],
    'no-zone-spread',
  ],
])('a spread constraint that %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

test.for<[string[], string]>([
  [[], CLEAR],
  [['part'], CLEAR],
  [['pod-template-hash'], CLEAR],
  [['app'], 'no-zone-spread'],
  [['controller-revision-hash'], 'no-zone-spread'],
])(
  'a StatefulSet for each member, and rules with the keys %j: %s',
  ([matchLabelKeys, expected]) => {
    const rule = {
      topologyKey: ZONE_LABEL,
      labelSelector: { matchLabels: ofShop.labels },
      matchLabelKeys,
    }
    for (const spec of [
      { topologySpreadConstraints: [{ ...rule, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }] },
      { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [rule] } } },
    ]) {
      const sets = [1, 2, 3].map((n) =>
        manifest(`etcd${n}`, 'etcd', 1, {
          env,
          ...ofShop,
          spec: { topologySpreadConstraints: [], ...spec },
        }),
      )
      expect(answersFor(sets)).toEqual([expected])
    }
  },
)

test('the fix replaces a constraint that is too loose, because a pod may not have two alike', () => {
  const fixFor = (whenUnsatisfiable: string) => {
    const constraint = { maxSkew: 2, topologyKey: ZONE_LABEL, whenUnsatisfiable, labelSelector: {} }
    return assess(etcd({ spec: { topologySpreadConstraints: [constraint] } }))[0]?.risks[0]?.fix
  }
  expect(fixFor('DoNotSchedule')).toContain('# This replaces the present constraint')
  expect(fixFor('ScheduleAnyway')).toContain('topologySpreadConstraints:\n  - maxSkew: 1')
})

test('an anti-affinity with mismatchLabelKeys keeps only the pods of others away', () => {
  const answers = (mismatchLabelKeys: string[]) => {
    const rule = { topologyKey: ZONE_LABEL, labelSelector: {}, mismatchLabelKeys }
    const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [rule] }
    return answersFor([
      etcd({ spec: { topologySpreadConstraints: [], affinity: { podAntiAffinity } } }),
    ])
  }
  expect(answers([])).toEqual([CLEAR])
  expect(answers(['app'])).toEqual(['no-zone-spread'])
})

test.for([
  [ofShop.labels, '{"app":"db","part":"shop"}'],
  [{ ...ofShop.labels, app: 'db' }, '{"database":"db"}'],
] as const)(
  'the fix of such a constraint selects no pod with the labels %j',
  ([labels, selector]) => {
    expect(assess(etcd(ofShop), web(labels))[0]?.risks[0]).toMatchObject({
      reason: expect.stringContaining('also counts the pods of web'),
      fix: expect.stringContaining(`matchLabels: ${selector}`),
    })
  },
)

test.for([
  ['a Job', setUp({ app: 'db' }), '{"database":"db"}'],
  ['a Deployment', web({ app: 'db' }), '{"database":"db"}'],
  ['nothing', web({}), '{"app":"db"}'],
] as const)('a new constraint counts only the servers if %s has their labels', (given) => {
  const [, other, selector] = given
  const [database] = assess(etcd({ spec: { topologySpreadConstraints: [] } }), other)
  expect(database?.risks[0]?.fix).toContain(`matchLabels: ${selector}`)
})

test.for<[object, string]>([
  [{ namespaces: ['staging'] }, 'no-zone-spread'],
  [{ namespaces: ['staging', 'default'] }, CLEAR],
  [{ namespaces: ['staging'], namespaceSelector: {} }, CLEAR],
  [
    { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'a' } } },
    'no-zone-spread',
  ],
  [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'default' } } }, CLEAR],
  [{ mismatchLabelKeys: ['controller-revision-hash'] }, 'no-zone-spread'],
])('an anti-affinity with %j: %s', ([more, expected]) => {
  const rule = { topologyKey: ZONE_LABEL, labelSelector: {}, ...more }
  const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [rule] }
  const spec = { topologySpreadConstraints: [], affinity: { podAntiAffinity } }
  expect(answersFor([etcd({ spec })])).toEqual([expected])
})

test.for<[string[], string]>([
  [['2', '1', '1'], 'majority-in-one-zone'],
  [['1', '1', '0'], 'majority-in-one-zone'],
  [['0', '0', '0'], 'no-failover'],
  [['3', '2', '2'], CLEAR],
  [['$WEIGHT', '1', '1'], 'cant-tell'],
])('Galera with the weights %j: %s', ([weights, expected]) => {
  const sets = weights.map((weight, n) =>
    manifest(`db-${n}`, 'mariadb', 1, {
      ...ofShop,
      serviceName: 'db',
      file: `[galera]\nwsrep_on=ON\nwsrep_provider=galera.so\nwsrep_cluster_address=gcomm://db\nwsrep_provider_options="gcache.size=1G; pc.weight=${weight}"`,
    }),
  )
  expect(answersFor(sets)).toEqual([expected])
})

test.for([0, 3])('a weight of %i that a script may give to only one pod is unknown', (weight) => {
  const script = `[ "$HOSTNAME" = db-0 ] && echo 'wsrep_provider_options="pc.weight=${weight}"' >> /etc/my.cnf; exec mariadbd`
  const set = manifest('db', 'mariadb-galera', 3, { container: { command: ['sh', '-c', script] } })
  expect(answersFor([set])).toEqual(['cant-tell'])
})
