import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { makeSurvey } from '../../lib/cli/survey/survey.ts'
import { ZONE_LABEL } from '../../lib/cluster/kube/volume-affinity.ts'
import { evidentFailure } from '../../lib/discovery/recognition/evident-failure.ts'
import { inventoryOf } from '../../lib/discovery/recognition/inventory.ts'
import { recognize } from '../../lib/discovery/recognition/recognize.ts'
import {
  assess,
  dataMounts,
  nodes,
  type TestObject,
  workload,
} from '../../lib/discovery/survey/testing/objects.ts'
import { ZONE_FIELD } from '../../lib/discovery/topology/zone-label.ts'
import { withStandIns } from '../../lib/runner/preflight/stand-ins.ts'
import { readShipped, SHIPPED } from './results.ts'

const [CLEAR, UNSURE, RISKY] = ['no-risk-found', 'cant-tell', 'at-risk']
const FROM_LABEL = { valueFrom: { fieldRef: { fieldPath: ZONE_FIELD } } }
const env = (values: Record<string, string | object>) =>
  Object.entries(values).map(([name, value]) => ({
    name,
    ...(typeof value === 'string' ? { value } : value),
  }))
const bash = (script: string) => ({ command: ['bash', '-c', script] })
const asManifests = (objects: readonly TestObject[]) =>
  objects.map((object) => ({ object, origin: 'db.yaml:1' }))

/** A Service, and a StatefulSet that is spread over three zones. */
function servers(
  image: string,
  container: object,
  { name = 'db', replicas = 3, annotations = {} } = {},
): TestObject[] {
  const [labels, port] = [{ app: name }, /mysql|maria/.test(image) ? 3306 : 9042]
  const selector = { matchLabels: labels }
  const spread = {
    maxSkew: 1,
    minDomains: 3,
    topologyKey: ZONE_LABEL,
    whenUnsatisfiable: 'DoNotSchedule',
  }
  const spec = {
    topologySpreadConstraints: [{ ...spread, labelSelector: selector }],
    containers: [{ name, image, volumeMounts: dataMounts('mysql'), ...container }],
  }
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: {} }]
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { ...(replicas > 1 && { clusterIP: 'None' }), selector: labels, ports: [{ port }] },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name, annotations },
      spec: {
        serviceName: name,
        replicas,
        selector,
        template: { metadata: { labels }, spec },
        volumeClaimTemplates,
      },
    },
  ]
}

const ring = (more = {}, options = {}, image = 'cassandra:5.0') =>
  servers(image, { env: env({ CASSANDRA_SEEDS: 'db-0.db', ...more }) }, options)

function job(image: string, container: object): TestObject {
  const spec = { restartPolicy: 'Never', containers: [{ name: 'main', image, ...container }] }
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'setup' },
    spec: { template: { spec } },
  }
}

const cql = (verb: string, copies: number) =>
  job(
    'cassandra:5.0',
    bash(
      `cqlsh db -e "${verb} WITH replication = {'class': 'SimpleStrategy', 'replication_factor': ${copies}}"`,
    ),
  )

async function surveyAll(items: readonly object[], flags = {}) {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'zonefall-evidence-'))
  const file = join(dir.path, 'db.yaml')
  await writeFile(file, items.map((one) => JSON.stringify(one)).join('\n---\n'))
  return (await makeSurvey({ file: [file], ...flags })).databases
}
const survey = async (items: readonly object[], flags = {}) => (await surveyAll(items, flags))[0]!
const risksOf = async (items: readonly object[]) => (await survey(items)).risks.map(({ id }) => id)

describe('an all-clear needs members that come back', () => {
  test.for([
    ['db-0.db,db-1.db,db-2.db', CLEAR],
    ['db.default.svc:4567?pc.wait_prim=no', CLEAR],
    ["$(seq -s, -f 'db-%g.db' 0 $((${HOSTNAME##*-} - 1)))", UNSURE],
    ['$(cat /tmp/peers)', UNSURE],
    ['db-0.db', UNSURE],
    ['db-0,db-1', UNSURE],
    ['db-0.db:3306,db-1.db:3306', UNSURE],
    ['$HOSTNAME.db', UNSURE],
    ['db-0.other,db-1.other', UNSURE],
  ])('Galera with the peers %s is %s', async ([peers, result]) => {
    const start = `peers="${peers}"\nexec docker-entrypoint.sh mariadbd --wsrep-on=ON --wsrep-provider=galera.so --wsrep-cluster-address="gcomm://$peers"`
    expect(await survey(servers('mariadb:11.8', bash(start)))).toMatchObject({ result })
  })

  const START = 'mysql -e "START GROUP_REPLICATION"'
  test.for([
    ['ON', 'true', CLEAR],
    ['OFF', START, CLEAR],
    ['OFF', 'true', UNSURE],
    ['OFF', `if [ "$HOSTNAME" != db-0 ]; then ${START}; fi`, UNSURE],
    ['OFF', `n=\${HOSTNAME##*-}; if [ $n -eq 0 ]; then ${START}; fi`, UNSURE],
    ['OFF', `if [ ! -d /var/lib/mysql/mysql ]; then ${START}; fi`, UNSURE],
  ] as const)(
    'a group with start_on_boot=%s and the hook %s is %s',
    async ([onBoot, hook, result]) => {
      const args = [
        `--group-replication-start-on-boot=${onBoot}`,
        '--group-replication-group-seeds=db-0.db:33061,db-1.db:33061',
      ]
      const lifecycle = { postStart: { exec: bash(hook) } }
      expect(await survey(servers('mysql:8.4', { args, lifecycle }))).toMatchObject({ result })
    },
  )

  test.for([
    ['db-0.db.$(NAMESPACE).svc', CLEAR],
    ['cassandra-0.cassandra', UNSURE],
    ['$(POD).db', UNSURE],
  ])('a ring with the seed %s is %s', async ([CASSANDRA_SEEDS, result]) => {
    expect(await survey(ring({ CASSANDRA_SEEDS }))).toMatchObject({ result })
  })

  test.for([
    [{ command: ['schema-tool', '--endpoint', 'db', 'create'] }, UNSURE],
    [{ env: env({ URL: 'cassandra://db-0.db:9042/shop' }) }, UNSURE],
    [bash('until nc -z db 9042; do sleep 1; done'), CLEAR],
    [{ command: ['schema-tool', '--endpoint', 'search'] }, CLEAR],
  ] as const)('a ring beside the Job %j is %s', async ([container, result]) => {
    expect(await survey([...ring(), job('example.com/tools:1', container)])).toMatchObject({
      result,
    })
  })

  test('the annotation that a doubt names settles it, and the all-clear says so', async () => {
    const withLogin = (annotations: object) =>
      survey([
        ...ring({ CASSANDRA_PASSWORD: 'only-a-test' }, { annotations }, 'team/cassandra:5'),
        cql('ALTER KEYSPACE system_auth', 3),
      ])
    const [key = ''] = /zonefall\.io\/[\w-]+/.exec((await withLogin({})).doubt ?? '') ?? []
    expect(await withLogin({ [key]: 'It has three.' })).toMatchObject({
      result: CLEAR,
      reason: expect.stringContaining('login-copies'),
    })
  })
})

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
