import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { answersFor, manifest, object } from '../survey/testing/manifests.ts'
import { assess, nodes, workload } from '../survey/testing/objects.ts'

const spreadRisks = (options: Parameters<typeof manifest>[3]) =>
  assess(manifest('db', 'etcd', 3, options))
    .flatMap(({ risks }) => risks)
    .filter(({ id }) => id === 'no-zone-spread' || id === 'no-min-domains')

test.for([
  ['gp3', 3],
  ['efs', undefined],
] as const)(
  'on %s, the printed spread has minDomains %s and leaves no note',
  ([storageClassName, minDomains]) => {
    const claim = { storageClassName }
    const { fix } = spreadRisks({ claim, spec: { topologySpreadConstraints: [] } })[0]!
    const spec = parse(fix.slice(fix.indexOf('\n')))

    expect(spec.topologySpreadConstraints[0].minDomains).toBe(minDomains)
    expect(spreadRisks({ claim, spec })).toEqual([])
  },
)

test('a spread of zonal volumes without minDomains gets a note', () => {
  const topologySpreadConstraints = [
    {
      maxSkew: 1,
      topologyKey: 'topology.kubernetes.io/zone',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: { app: 'db' } },
    },
  ]
  expect(spreadRisks({ spec: { topologySpreadConstraints } })).toMatchObject([
    { id: 'no-min-domains', severity: 'low' },
  ])
})

const ZONE = 'topology.kubernetes.io/zone'
const ZONE_ID = 'topology.k8s.aws/zone-id'
const [CLEAR, LOOSE, UNKNOWN] = ['no-risk-found', 'no-zone-spread', 'cant-tell']
const ALL = { matchLabels: { release: 'shop' } }
const OWN = { matchLabels: { app: 'db' } }

const spread = (more = {}) => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: ZONE,
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: OWN,
      ...more,
    },
  ],
})
const apart = (more = {}, kind = 'podAntiAffinity') => ({
  affinity: {
    [kind]: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: ZONE, labelSelector: OWN, ...more },
      ],
    },
  },
})
const only = (key: string, ...values: string[]) => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }],
      },
    },
  },
})
const pods = (spec: object, labels: Record<string, string> = ALL.matchLabels) => ({
  labels,
  spec: { topologySpreadConstraints: [], ...spec },
})
const servers = (count: number, ...given: Parameters<typeof pods>) =>
  manifest('db', 'mariadb-galera', count, {
    env: { MARIADB_GALERA_CLUSTER_ADDRESS: 'gcomm://db', MARIADB_GALERA_CLUSTER_NAME: 'db' },
    ...pods(...given),
  })
const arbiters = (count: number, ...given: Parameters<typeof pods>) =>
  manifest('db-garbd', 'mariadb-galera', count, {
    kind: 'Deployment',
    container: { command: ['garbd', '--address', 'gcomm://db', '--group', 'db'] },
    ...pods(...given),
  })
const job = (parallelism: number) =>
  object('Job', 'set-up', {
    apiVersion: 'batch/v1',
    spec: {
      parallelism,
      template: {
        metadata: { labels: OWN.matchLabels },
        spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'tools' }] },
      },
    },
  })
const shared = (more = {}) => spread({ labelSelector: ALL, ...more })
const onDbPool = { nodeSelector: { pool: 'db' } }
const tolerant = { tolerations: [{ key: 'dedicated', operator: 'Exists' }] }
type Objects = ReturnType<typeof manifest>[]
const risksOf = (objects: Objects) => assess(...objects)[0]!.risks

describe('what the real scheduler has shown', () => {
  test.for([{}, { matchLabels: {} }, { matchLabels: null }, { matchExpressions: [] }, undefined])(
    'a constraint with the selector %j spreads nothing',
    (labelSelector) => {
      const env = { CASSANDRA_SEEDS: 'db-0.db' }
      const ring = manifest('db', 'cassandra:5.0', 3, {
        env,
        spec: spread({ labelSelector, minDomains: 3 }),
      })
      expect(risksOf([ring])[0]).toMatchObject({
        id: LOOSE,
        reason: expect.stringContaining('empty selector'),
      })
    },
  )

  test('two servers in two zones and an arbiter in the third get only a note, for two zones', () => {
    const objects = [
      servers(2, { ...spread(), ...only(ZONE, 'a', 'b') }, {}),
      arbiters(1, { nodeSelector: { [ZONE]: 'c' } }, {}),
    ]
    expect(answersFor(objects)).toEqual([CLEAR])
    expect(risksOf(objects).find(({ id }) => id === 'no-min-domains')?.fix).toMatch(
      /minDomains: 2$/,
    )
  })

  test.for<[string, Objects, string]>([
    [
      'an empty selector and a key',
      [servers(3, spread({ labelSelector: {}, matchLabelKeys: ['app'] }))],
      CLEAR,
    ],
    [
      'an empty selector and a hash',
      [servers(3, spread({ labelSelector: {}, matchLabelKeys: ['controller-revision-hash'] }))],
      CLEAR,
    ],
    [
      'an empty selector and a key that the pods lack',
      [servers(3, spread({ labelSelector: {}, matchLabelKeys: ['x'] }))],
      LOOSE,
    ],
    ['an empty selector in an anti-affinity', [servers(3, apart({ labelSelector: {} }))], CLEAR],
    [
      'a selector that excludes the label of the controller',
      [
        servers(
          3,
          spread({
            labelSelector: {
              matchExpressions: [{ key: 'controller-revision-hash', operator: 'DoesNotExist' }],
            },
          }),
        ),
      ],
      LOOSE,
    ],
    [
      'an anti-affinity for each index',
      [servers(5, apart({ matchLabelKeys: ['apps.kubernetes.io/pod-index'] }))],
      LOOSE,
    ],
    ['a spread by zone id', [servers(3, spread({ topologyKey: ZONE_ID }))], CLEAR],
    ['an anti-affinity by zone id', [servers(3, apart({ topologyKey: ZONE_ID }))], CLEAR],
    [
      'two zone ids',
      [servers(3, { ...spread(), ...only(ZONE_ID, 'az1', 'az2') })],
      'majority-in-one-zone',
    ],
    ['three zone ids', [servers(3, { ...spread(), ...only(ZONE_ID, 'az1', 'az2', 'az3') })], CLEAR],
    [
      'an arbiter in the third zone id',
      [
        servers(2, { ...spread(), ...only(ZONE_ID, 'az1', 'az2') }),
        arbiters(1, only(ZONE_ID, 'az3')),
      ],
      CLEAR,
    ],
    [
      'servers by name and an arbiter by id',
      [servers(2, { ...spread(), ...only(ZONE, 'a', 'b') }), arbiters(1, only(ZONE_ID, 'az3'))],
      UNKNOWN,
    ],
    [
      "servers that may use the arbiter's zone",
      [servers(2, spread()), arbiters(1, only(ZONE, 'c'))],
      LOOSE,
    ],
    [
      'an anti-affinity that only the servers have',
      [servers(2, apart({ labelSelector: ALL })), arbiters(1, {})],
      CLEAR,
    ],
    ['one constraint for all', [servers(2, shared()), arbiters(1, shared())], CLEAR],
    [
      'an arbiter on other nodes',
      [servers(2, { ...shared(), ...onDbPool }), arbiters(1, shared())],
      LOOSE,
    ],
    [
      'an arbiter on other nodes that count',
      [
        servers(2, { ...shared({ nodeAffinityPolicy: 'Ignore' }), ...onDbPool }),
        arbiters(1, shared()),
      ],
      CLEAR,
    ],
    [
      'servers behind a taint',
      [servers(2, { ...shared(), ...tolerant }), arbiters(1, shared())],
      CLEAR,
    ],
    [
      'servers behind a taint that hides them',
      [
        servers(2, { ...shared(), ...tolerant }),
        arbiters(1, shared({ nodeTaintsPolicy: 'Honor' })),
      ],
      LOOSE,
    ],
    ['five pods and a skew of 2', [servers(5, spread({ maxSkew: 2 }))], LOOSE],
    ['seven pods and a skew of 2', [servers(7, spread({ maxSkew: 2 }))], CLEAR],
    ['five pods and one of a Job', [servers(5, spread()), job(1)], CLEAR],
    ['five pods and two of a Job', [servers(5, spread()), job(2)], LOOSE],
    ['more minDomains than zones', [servers(5, spread({ minDomains: 4 }))], UNKNOWN],
    [
      "a server that can take the arbiter's only zone",
      [servers(2, apart({ labelSelector: ALL })), arbiters(1, only(ZONE, 'c'))],
      UNKNOWN,
    ],
    ['a Job that can take the zone of a server', [servers(3, apart()), job(1)], UNKNOWN],
    [
      'an affinity to other pods',
      [
        servers(3, {
          ...spread(),
          ...apart({ labelSelector: { matchLabels: { app: 'web' } } }, 'podAffinity'),
        }),
      ],
      UNKNOWN,
    ],
    [
      'a label that the namespace may have',
      [servers(3, apart({ namespaceSelector: { matchLabels: { team: 'a' } } }))],
      UNKNOWN,
    ],
    [
      'a label that the namespace may lack',
      [
        servers(
          3,
          apart({
            namespaceSelector: { matchExpressions: [{ key: 'team', operator: 'DoesNotExist' }] },
          }),
        ),
      ],
      UNKNOWN,
    ],
    ['many pods', [servers(999, spread())], CLEAR],
    ['too many placements to try', [servers(99, spread({ maxSkew: 99 }))], LOOSE],
  ])('%s', ([, objects, expected]) => {
    expect(answersFor(objects)).toEqual([expected])
  })

  test.for([
    [{}, true],
    [OWN, false],
  ] as const)('in a cluster, the selector %j gets a note: %s', ([labelSelector, hasNote]) => {
    const running = workload('db', 'etcd', 'a1 b1 c1', { spec: spread({ labelSelector }) })
    expect(risksOf([nodes(), running]).some(({ id }) => id === LOOSE)).toBe(hasNote)
  })
})

describe('a printed fix', () => {
  const inOneZone = { nodeSelector: { [ZONE]: 'a' } }

  test.for<[string, Objects, RegExp]>([
    [
      'adds a label if the members share none',
      [servers(2, inOneZone, {}), arbiters(1, {}, {})],
      /add the label database: db,[^]*matchLabels: \{"database":"db"\}/,
    ],
    [
      'adds a label if a Job has theirs',
      [servers(3, inOneZone, {}), job(1)],
      /add the label database: db,/,
    ],
    [
      'replaces a constraint with an empty selector',
      [servers(3, { ...inOneZone, ...spread({ labelSelector: {} }) })],
      /# This replaces/,
    ],
    [
      'counts the pods of all pools',
      [servers(2, onDbPool), arbiters(1, {})],
      /nodeAffinityPolicy: Ignore/,
    ],
    [
      'frees a pod that would stay Pending',
      [servers(2, {}), arbiters(1, inOneZone)],
      /remove any affinity or node selector/,
    ],
    [
      'frees arbiters that follow one another',
      [servers(3, inOneZone), arbiters(2, apart({ labelSelector: ALL }, 'podAffinity'))],
      /Deployment db-garbd, remove any affinity/,
    ],
    [
      'spreads three servers and two arbiters each by themselves',
      [servers(3, {}), arbiters(2, {})],
      /"app":"db"[^]*"app":"db-garbd"/,
    ],
  ])('%s', ([, objects, text]) => {
    expect(risksOf(objects)[0]?.fix).toMatch(text)
  })
})
