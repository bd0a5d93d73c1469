import { describe, expect, test } from 'vitest'
import { ZONE_LABEL } from '../../lib/cluster/kube/volume-affinity.ts'
import { evidentFailure } from '../../lib/discovery/recognition/evident-failure.ts'
import { inventoryOf } from '../../lib/discovery/recognition/inventory.ts'
import { recognize } from '../../lib/discovery/recognition/recognize.ts'
import {
  assess,
  nodes,
  type TestObject,
  workload,
} from '../../lib/discovery/survey/testing/objects.ts'
import { withStandIns } from '../../lib/runner/preflight/stand-ins.ts'
import { readShipped, SHIPPED } from './results.ts'
import {
  asManifests,
  bash,
  CLEAR,
  cql,
  env,
  FROM_LABEL,
  ring,
  risksOf,
  RISKY,
  servers,
  survey,
  surveyAll,
  UNSURE,
} from './small-databases.ts'

describe('racks from the zone label', () => {
  const racks = {
    CASSANDRA_ENDPOINT_SNITCH: 'GossipingPropertyFileSnitch',
    CASSANDRA_RACK: FROM_LABEL,
  }
  const [six, old] = [{ replicas: 6 }, { kubernetes: '1.33' }]

  test.for([racks, { ZONE: FROM_LABEL, ...racks, CASSANDRA_RACK: '$(ZONE)' }])(
    'need Kubernetes 1.35, or else the printed fix (%#)',
    async (variables) => {
      expect(await survey(ring(variables, six))).toMatchObject({
        result: CLEAR,
        reason: expect.stringContaining('Kubernetes 1.35'),
      })
      const { result, risks, run } = await survey(ring(variables, six), old)
      expect([result, run]).toEqual([RISKY, expect.stringContaining('--kubernetes 1.33')])
      const [, name = '', value] = /- name: (\w+)\n +value: (\w+)/.exec(risks[0]!.fix) ?? []
      expect(await survey(ring({ ...variables, [name]: value }, six), old)).toMatchObject({
        result: CLEAR,
      })
    },
  )

  test.for([
    [6, CLEAR],
    [5, RISKY],
    [0, RISKY],
  ] as const)('with the label on %i of 6 live pods, the ring is %s', ([count, result]) => {
    const live = workload('db', 'cassandra', 'a1 b1 c1 a2 b2 c2', {
      container: { env: env(racks) },
    })
    for (const [at, pod] of live
      .filter(({ kind }) => kind === 'Pod')
      .slice(0, count)
      .entries())
      pod.metadata.labels![ZONE_LABEL] = 'abc'[at % 3]!
    expect(assess(nodes(), live)).toMatchObject([{ result }])
  })

  test.for([
    ['$ZONE', CLEAR],
    ['${ZONE:-rack1}', CLEAR],
    ['$(cat /etc/podinfo/zone)', UNSURE],
    ['$OTHER_ZONE', UNSURE],
  ])('a script with the rack %s is %s, and never clear before 1.35', async ([rack, result]) => {
    const objects = servers(
      'cassandra:5.0',
      {
        env: env({
          CASSANDRA_SEEDS: 'db-0.db',
          CASSANDRA_ENDPOINT_SNITCH: racks.CASSANDRA_ENDPOINT_SNITCH,
          ZONE: FROM_LABEL,
        }),
        ...bash(`export CASSANDRA_RACK="${rack}"\nexec docker-entrypoint.sh cassandra -f`),
      },
      six,
    )
    expect((await survey(objects)).result).toBe(result)
    expect((await survey(objects, old)).result).not.toBe(CLEAR)
  })

  test('are no racks of Kafka either', async () => {
    const text = JSON.stringify((await readShipped('manifests/kafka')).map(({ object }) => object))
    const { risks } = await survey(JSON.parse(text.replace('"replicas":3', '"replicas":6')), old)
    expect(risks).toContainEqual(
      expect.objectContaining({ id: 'wrong-zone-name', severity: 'high' }),
    )
  })
})

describe('survey reads manifests as plan does', () => {
  test.for(['mysql:8.4', 'cassandra:5.0'])(
    'three lone servers of %s are at risk',
    async (image) => {
      expect(await risksOf(servers(image, {}))).toContain('no-replication')
    },
  )

  test("pods that only use the server's image are not", async () => {
    const tool = { ...bash('mysqldump -h orders shop'), ports: [{ containerPort: 8080 }] }
    expect(await risksOf(servers('mysql:8.4', tool))).not.toContain('no-replication')
  })

  test.for(['team/cassandra5:1', 'team/store:1'])(
    'the image %s gets risks, but no all-clear',
    async (image) => {
      expect(await survey(ring({}, {}, image))).toMatchObject({
        system: 'Cassandra',
        result: UNSURE,
      })
      expect(await risksOf([...ring({}, {}, image), cql('CREATE KEYSPACE shop', 1)])).toContain(
        'keyspace-replication',
      )
    },
  )

  test.for(SHIPPED.map((folder, seed) => [folder, seed] as const))(
    'new names clear no risk of %s (seed %i)',
    async ([folder, seed]) => {
      const objects = (await readShipped(folder)).map(({ object }) => object)
      const wasClear = (await surveyAll(objects)).every(({ result }) => result === CLEAR)
      const word = (seed * 7919 + 46_656).toString(36)
      const own = new Set(
        objects.filter(({ kind }) => kind === 'StatefulSet').map(({ metadata }) => metadata),
      )
      const ofObjects = objects.map((one) =>
        own.has(one.metadata)
          ? {
              ...one,
              metadata: Object.assign({}, one.metadata, { name: `n${word}-${one.metadata.name}` }),
            }
          : one,
      )
      const ofImages = [`$1${seed % 10}`, `team-$1-${word}`].map((name): TestObject[] =>
        JSON.parse(JSON.stringify(objects), (key, value) =>
          key === 'image' ? value.replace(/^(?:.*\/)?([^:]+)/, `example.com/${name}`) : value,
        ),
      )
      for (const renamed of [ofObjects, ...ofImages]) {
        const found = await surveyAll(renamed)
        expect(!wasClear && found.every(({ result }) => result === CLEAR)).toBe(false)
        const inventory = inventoryOf(renamed.map((object) => ({ object, origin: folder })))
        const facts = recognize(inventory)
        const read = inventory.servers.map(({ memberOf }) => memberOf?.system?.definition?.name)
        expect(read).toContain(facts.name)
        const failure = evidentFailure(inventory, facts)
        expect(found.flatMap(({ risks }) => risks.map(({ id }) => id))).toEqual(
          expect.arrayContaining(failure?.survives === false ? [failure.cause.id] : []),
        )
      }
    },
  )
})

test.for([
  [{ MYSQL_REPLICATION_MODE: 'secondary' }, 'no-failover'],
  [{ DB_PRIMARY_HOST: 'db' }, 'no-failover'],
  [{ FOLLOW: 'db' }, 'service-to-one-pod'],
] as const)('replicas with %j get %s, and keep the address for writes', async ([variables, id]) => {
  const { risks } = await survey([
    ...servers('team/mysql:8', {}, { replicas: 1 }),
    ...servers('team/mysql:8', { env: env(variables) }, { name: 'db-secondary', replicas: 2 }),
  ])
  expect(risks.map((risk) => risk.id)).toContain(id)
  expect(risks.filter(({ fix }) => /delete/i.test(fix))).toEqual([])
})

test.for([
  ['k8s.mariadb.com/v1alpha1', 'MariaDB', (myCnf: string) => ({ replicas: 3, myCnf })],
  ['mysql.oracle.com/v2', 'InnoDBCluster', (mycnf: string) => ({ instances: 3, mycnf })],
  [
    'pxc.percona.com/v1',
    'PerconaXtraDBCluster',
    (configuration: string) => ({ pxc: { size: 3, configuration } }),
  ],
  [
    'ps.percona.com/v1',
    'PerconaServerMySQL',
    (configuration: string) => ({ mysql: { size: 3, configuration } }),
  ],
] as const)('the settings of %s %s are read', async ([apiVersion, kind, specOf]) => {
  const risksWith = (text: string) =>
    risksOf([{ apiVersion, kind, metadata: { name: 'db' }, spec: specOf(text) }])
  expect(await risksWith('[mysqld]\ninnodb_doublewrite=0')).toContain('no-crash-safety')
  expect(await risksWith('[mysqld]\ninnodb_doublewrite=1\ndatadir=/x')).toEqual(await risksWith(''))
})

test.for([
  ['app.k8s.io/v1beta1', 'Application', false],
  ['backstage.io/v1alpha1', 'Component', false],
  ['cilium.io/v2', 'CiliumNetworkPolicy', true],
  ['networking.istio.io/v1', 'DestinationRule', true],
  ['v1', 'Servise', true],
] as const)('whether the lab insists on %s %s: %s', async ([apiVersion, kind, isKept]) => {
  const given = asManifests([...ring(), { apiVersion, kind, metadata: { name: 'x' } }])
  const { objects, changes } = await withStandIns(given, { kind: 'lab' })
  expect(objects.some(({ object }) => object.kind === kind)).toBe(isKept)
  expect(changes.some((text) => text.includes(kind))).toBe(!isKept)
})
