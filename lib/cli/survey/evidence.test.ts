import { expect, test, vi } from 'vitest'
import { ring, workload } from '../../../test/benches/team-repository.ts'
import { needsTool } from '../../base/std/testing/needs-tool.ts'
import { repositoryOf } from '../../cluster/manifests/testing/repository.ts'
import { makeSurvey } from './survey.ts'
import { answerOf, AT_RISK, CLEAR, configMap, type Files, UNREAD } from './testing/answers.ts'
import { surveyOf } from './testing/of-repository.ts'
import { CHART } from './testing/ring-chart.ts'

vi.setConfig({ testTimeout: 120_000 })

/** A sound ring with more fields in its pods and in their container. */
const ringWith = (pod: object, container: object = {}): unknown =>
  JSON.parse(JSON.stringify(ring()), (key, value) =>
    key === 'spec' && 'containers' in value
      ? { ...value, ...pod, containers: [{ ...value.containers[0], ...container }] }
      : value,
  )
const object = (apiVersion: string, kind: string, name: string, more: object): object => ({
  apiVersion,
  kind,
  metadata: { name },
  ...more,
})
const apart = (one: object): Files => ({
  'infra/a.yaml': one,
  'infra/kustomization.yaml': { resources: ['a.yaml'] },
})

test.for([
  ['deploy.sh', 'kubectl apply -f k8s/\nkubectl scale statefulset ring --replicas=2', UNREAD],
  ['bin/deploy', '#!/bin/sh\nkubectl -n shop patch sts/ring -p "$PATCH"', UNREAD],
  ['ci.yml', "- run: yq -i '.spec.replicas = 2' k8s/db.yaml", UNREAD],
  ['ci.yml', '- run: sed -i s/3/2/ "$ROOT"/k8s/*.yaml', UNREAD],
  ['a.sh', 'echo "  replicas: 2" >> k8s/db.yaml', UNREAD],
  ['a.sh', 'cat k8s/db.yaml | sed s/3/2/ | kubectl apply -f -', UNREAD],
  ['a.sh', 'kubectl scale sts ring --replicas=$(kubectl get nodes | wc -l)', UNREAD],
  ['a.sh', 'SET=ring\nkubectl scale sts "$SET" --replicas=2', UNREAD],
  ['a.sh', 'kubectl exec ring-2 -- nodetool decommission', UNREAD],
  ['a.sh', 'kubectl -n shop exec ring-0 -- nodetool snapshot', CLEAR],
  ['a.sh', 'kubectl exec ring-0 -- etcdctl snapshot restore a.db', UNREAD],
  ['a.sh', 'kubectl exec ring-0 -- ./restore.sh snapshot', UNREAD],
  ['a.sh', 'kubectl exec ring-0 -- ./shrink.sh --after snapshot', UNREAD],
  ['a.sh', 'kubectl exec ring-0 -- nodetool removenode status', UNREAD],
  ['a.sh', 'kubectl exec ring-0 -- sh -c "nodetool status; nodetool decommission"', UNREAD],
  ['a.sh', 'kubectl exec -it ring-0 -- /opt/bin/nodetool -u me status | grep UN', CLEAR],
  ['a.sh', 'kubectl exec ring-0 -- nodetool describecluster', CLEAR],
  ['a.sh', 'kubectl exec ring-0 -- etcdctl snapshot --debug restore a.db', UNREAD],
  ['a.sh', 'kubectl scale sts ring --replicas=2 -n log', UNREAD],
  ['a.sh', 'kubectl kustomize ./k8s | sed s/3/2/ | kubectl apply -f -', UNREAD],
  ['cluster.yaml.j2', 'nodeGroups:\n  - name: {{ name }}', UNREAD],
  ['a.jsonnet', '{\n  nodeGroups: [\n  ] }', UNREAD],
  ['web.yaml', 'nodeSelector: { karpenter.sh/nodepool: web }', CLEAR],
  ['play.yml', '- k8s_scale:\n    name: ring\n    replicas: 2', UNREAD],
  ['a.sh', 'a\0b', UNREAD],
  ['bin/tool', 'a\0b', CLEAR],
  ['a.tf', 'resource "cassandra_keyspace" "orders" {}', UNREAD],
  ['a.tf', 'module "eks" {\n  eks_managed_node_groups = {}\n}', UNREAD],
  ['a.tf', 'resource "google_container_cluster" "a" {}', UNREAD],
  ['stack.json', '{ "Resources": { "A": { "Type": "AWS::EKS::Nodegroup" } } }', UNREAD],
  ['stack.yaml', 'Resources:\n  A:\n    Type: AWS::EKS::Cluster', UNREAD],
  ['dashboard.json', '{ "title": "ring", "by": "nodegroup" }', CLEAR],
  ['package.json', '{ "scripts": { "a": "kubectl scale sts ring --replicas=2" } }', UNREAD],
  ['package.json', '{ "name": "ring", "scripts": { "a": "kubectl get sts ring" } }', CLEAR],
  ['a.sh', 'for f in k8s/*; do\n  sed s/3/2/ "$f" | kubectl apply -f -\ndone', UNREAD],
  ['a.sh', 'eksctl create cluster --zones a,b', UNREAD],
  ['a.sh', 'gcloud container \\\n clusters create a --zone b', UNREAD],
  ['a.sh', 'kubectl apply -f k8s/db.yaml && kubectl -n shop rollout status sts/ring', CLEAR],
  ['a.sh', '# kubectl scale sts ring\nkubectl get pods -l app=ring | grep Running', CLEAR],
  ['a.sh', 'sed -i s/1/2/ web/db.yaml\nkubectl scale deploy ring-api --replicas=2', CLEAR],
  ['ci.yml', '- name: Check the ring\n  run: npx zonefall survey -f k8s/db.yaml', CLEAR],
  ['a.sh', 'N="$(kubectl get sts ring | wc -l | tr -d " ")" || die "ring is absent"', CLEAR],
  ['ci.yml', 'services:\n  ring: # like ring\n    image: cassandra', CLEAR],
  ['.env', 'DB_HOST=ring\nDB_URL=cassandra://shop@ring:9042', CLEAR],
  ['compose.yaml', 'services:\n  ring:\n    image: cassandra', CLEAR],
  ['README.md', 'kubectl scale statefulset ring --replicas=2', CLEAR],
])('a sound ring beside %s with %j', async ([path = '', text, answer]) => {
  expect(await answerOf({ 'k8s/db.yaml': ring(), [path]: text })).toBe(answer)
})

test('a cluster in the code of a CDK defines nodes', async () => {
  const files = { 'cdk.json': '{}', 'stack.ts': "new eks.Cluster(this, 'a', { vpc })" }
  expect(await answerOf({ 'k8s/db.yaml': ring(), ...files })).toBe(UNREAD)
})

const mounting = (volume: object, mountPath = '/etc/more'): unknown =>
  ringWith(
    { volumes: [{ name: 'more', ...volume }] },
    {
      volumeMounts: [
        { name: 'data', mountPath: '/var/lib/cassandra' },
        { name: 'more', mountPath },
      ],
    },
  )
const TUNING = { configMap: { name: 'tuning' } }
const SECRET = { secret: { secretName: 'more' } }
const secret = (key: string): Files => ({
  'k8s/a.yaml': object('v1', 'Secret', 'more', { stringData: { [key]: 'a' } }),
})

test.for<[string, unknown, Files, string]>([
  ['a ConfigMap in no file', mounting(TUNING), {}, UNREAD],
  ['a projected one', mounting({ projected: { sources: [TUNING] } }), {}, UNREAD],
  ['one for variables', ringWith({}, { envFrom: [{ configMapRef: { name: 'a' } }] }), {}, UNREAD],
  ['one that is deployed apart', mounting(TUNING), apart(configMap('tuning', {})), UNREAD],
  ['one beside them', mounting(TUNING), { 'k8s/a.yaml': configMap('tuning', {}) }, CLEAR],
  ['a Secret in no file', mounting(SECRET), {}, UNREAD],
  ['one with certificates', mounting(SECRET, '/etc/tls'), {}, CLEAR],
  ['one with settings', mounting(SECRET), secret('cassandra.yaml'), UNREAD],
  [
    'one with variables',
    ringWith({}, { envFrom: [{ secretRef: { name: 'more' } }] }),
    secret('CASSANDRA_RACK'),
    UNREAD,
  ],
  ['one with a password', mounting(SECRET), secret('password'), CLEAR],
])('pods that name %s', async ([, db, files, answer]) => {
  expect(await answerOf({ 'k8s/db.yaml': db, ...files })).toBe(answer)
})

test.for<[object, string]>([
  [{ claimRef: { name: 'data-ring-0' } }, UNREAD],
  [{ storageClassName: 'gp3' }, UNREAD],
  [{ storageClassName: 'other' }, CLEAR],
])('a volume in one zone that is deployed apart, with %j', async ([spec, answer]) => {
  const matchExpressions = [{ key: 'topology.kubernetes.io/zone', operator: 'In', values: ['a'] }]
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } }
  const volume = object('v1', 'PersistentVolume', 'a', { spec: { ...spec, nodeAffinity } })
  expect(await answerOf({ 'k8s/db.yaml': ring(), ...apart(volume) })).toBe(answer)
})

const zones = (letters: string): string[] => Array.from(letters, (one) => `eu-west-1${one}`)
const eksctl = (cluster: object, group: object = {}, name = 'shop'): object =>
  object('eksctl.io/v1alpha5', 'ClusterConfig', name, {
    ...cluster,
    managedNodeGroups: [{ name: 'data', desiredCapacity: 3, labels: { team: 'db' }, ...group }],
  })
const THREE = { availabilityZones: zones('abc') }
const SUBNETS = {
  vpc: {
    subnets: { private: Object.fromEntries(zones('abc').map((az, at) => [`s${at}`, { az }])) },
  },
}
const nodeClass = (...terms: object[]): object =>
  object('karpenter.k8s.aws/v1', 'EC2NodeClass', 'a', { spec: { subnetSelectorTerms: terms } })

test.for<[string, object, selecting: string, other: string]>([
  ['a cluster in three zones', eksctl(THREE), CLEAR, CLEAR],
  ['a cluster in two', eksctl({ availabilityZones: zones('ab') }), AT_RISK, UNREAD],
  ['a group in one', eksctl(THREE, { availabilityZones: zones('a') }), AT_RISK, UNREAD],
  ['a group in two subnets', eksctl(SUBNETS, { subnets: ['s0', 's1'] }), AT_RISK, UNREAD],
  ['a group in all subnets', eksctl(SUBNETS), CLEAR, CLEAR],
  ['a group in two unknown subnets', eksctl(THREE, { subnets: ['x', 'y'] }), UNREAD, UNREAD],
  ['a group of two nodes', eksctl(THREE, { desiredCapacity: 2 }), UNREAD, UNREAD],
  ['a group that could grow', eksctl(THREE, { desiredCapacity: 1, maxSize: 4 }), UNREAD, UNREAD],
  ['a group with other labels', eksctl(THREE, { labels: {} }), UNREAD, CLEAR],
  ['the default zones', eksctl({}), CLEAR, CLEAR],
  [
    'those of us-east-1',
    { ...eksctl({}), metadata: { name: 'a', region: 'us-east-1' } },
    UNREAD,
    UNREAD,
  ],
  [
    'two clusters',
    [eksctl(THREE), eksctl(THREE, { availabilityZones: zones('a') }, 'b')],
    UNREAD,
    UNREAD,
  ],
  ['a node class with two subnets', nodeClass({ id: 'a' }, { id: 'b' }), UNREAD, UNREAD],
  ['a node class with tags', nodeClass({ tags: { a: 'b' } }), CLEAR, CLEAR],
  [
    'a pool that is not read',
    object('karpenter.sh/v1', 'NODEPOOL', 'a', { spec: {} }),
    UNREAD,
    UNREAD,
  ],
])('a ring that selects nodes or not, beside %s', async ([, nodes, selecting, other]) => {
  const answers = [ringWith({ nodeSelector: { team: 'db' } }), ring()].map((db) =>
    answerOf({ 'k8s/db.yaml': db, 'cluster.yaml': nodes }),
  )
  expect(await Promise.all(answers)).toEqual([selecting, other])
})

test("an annotation doesn't accept the zones that were read", async () => {
  const db = JSON.stringify(ring()).replace(
    '"kind":"StatefulSet","metadata":{',
    '$&"annotations":{"zonefall.io/accept-unread":"It only sets the image."},',
  )
  const files = { 'k8s/db.yaml': JSON.parse(db), 'a.sh': 'kubectl set image sts/ring a=b' }
  expect(await answerOf(files)).toBe(CLEAR)
  const cluster = eksctl(THREE, { availabilityZones: zones('a') })
  expect(await answerOf({ ...files, 'cluster.yaml': cluster })).toBe(UNREAD)
})

test.for([
  ['proxysql', UNREAD],
  ['shop', CLEAR],
])("the remote chart %s names a server of Galera's", async ([chart, answer]) => {
  const spec = { chart: { spec: { chart } }, values: { servers: [{ address: 'ring-0.ring' }] } }
  const release = object('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'a', { spec })
  const env = [
    {
      name: 'MARIADB_GALERA_CLUSTER_ADDRESS',
      value: 'gcomm://ring-0.ring,ring-1.ring,ring-2.ring',
    },
  ]
  const volumeMounts = [{ name: 'data', mountPath: '/bitnami/mariadb' }]
  const galera = ringWith({}, { image: 'bitnami/mariadb-galera', env, volumeMounts })
  const [database] = (await surveyOf({ 'db.yaml': galera, 'a.yaml': release })).databases
  expect([database?.system, database?.unapplied ? UNREAD : CLEAR]).toEqual(['Galera', answer])
})

test.for([
  { name: 'DATABASE_URL', value: 'cassandra://ring-0.ring:9042' },
  { name: 'CASSANDRA_REPLICATION_FACTOR', value: '1' },
])('the result says that it leaves out a client with $name', async (variable) => {
  const api = workload('Deployment', 'api', { image: 'example.com/api', env: [variable] })
  expect((await surveyOf({ 'db.yaml': ring(), 'api.yaml': api })).databases).toMatchObject([
    { result: 'no-risk-found', reason: expect.stringContaining('and not their clients') },
  ])
})

test.for<[unknown, string | undefined]>([
  ['1.33', '1.33'],
  [1.34, '1.34'],
  ['auto', undefined],
])("the version %j of eksctl's file is that of the survey", async ([version, expected]) => {
  const cluster = { ...eksctl(THREE), metadata: { name: 'a', version } }
  const { databases } = await surveyOf({ 'k8s/db.yaml': ring(), 'infra/cluster.yaml': cluster })
  expect(databases.map(({ run }) => run?.split(' --kubernetes ')[1])).toEqual([expected])
})

test.runIf(needsTool('helm'))('no command rechecks a chart without its nodes', async () => {
  const template = CHART['charts/ring/templates/db.yaml'].replace(
    /^( +)containers:/m,
    '$1nodeSelector: { team: db }\n$&',
  )
  const { databases } = await surveyOf({
    ...CHART,
    'charts/ring/templates/db.yaml': template,
    'cluster.yaml': eksctl(THREE, { availabilityZones: zones('ab') }),
  })
  expect(databases.map(({ result, recheck }) => [result, recheck])).toEqual([
    ['at-risk', undefined],
  ])
})

test.for<[string, Files]>([
  [
    'none for pods that select team=database.',
    { 'db.yaml': ringWith({ nodeSelector: { team: 'database' } }), 'a/c.yaml': eksctl(THREE) },
  ],
  [
    'because nodes have no label topology.kubernetes.io/zones.',
    { 'db.yaml': JSON.parse(JSON.stringify(ring()).replace('.io/zone', '.io/zones')) },
  ],
])('the result names the cause: %s', async ([cause, files]) => {
  expect(JSON.stringify(await surveyOf(files))).toContain(cause)
})

test('a pattern that excludes nothing is named', async () => {
  const root = repositoryOf({ 'k8s/db.yaml': ring(), 'dev/db.yaml': ring() })
  using stderr = vi.spyOn(console, 'error').mockReturnValue()
  await makeSurvey({ file: [root], exclude: ['dev', 'db.yaml'] })
  expect(stderr.mock.calls).toEqual([
    [expect.stringContaining('--exclude db.yaml excludes nothing')],
  ])
})
