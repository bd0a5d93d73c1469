import { expect, test } from 'vitest'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { answersFor, manifest, object } from './testing/manifests.ts'
import { assess, type TestObject } from './testing/objects.ts'

const CLEAR = 'no-risk-found'
const UNKNOWN = 'cant-tell'
const SEEDS = { CASSANDRA_SEEDS: 'db-0.db' }
const OWN_LOGIN = 'sed -i "s/AllowAllAuthenticator/$CASSANDRA_AUTHENTICATOR/" /etc/cassandra/*.yaml'

test.for<[string, Record<string, string>, string, string?]>([
  ['cassandra:5.0', { CASSANDRA_PASSWORD: 'x' }, CLEAR],
  ['public.ecr.aws/docker/library/cassandra', { CASSANDRA_PASSWORD_FILE: '/x' }, CLEAR],
  ['cassandra:5.0', { CASSANDRA_AUTHENTICATOR: 'PasswordAuthenticator' }, CLEAR],
  [
    'cassandra:5.0',
    { CASSANDRA_AUTHENTICATOR: 'PasswordAuthenticator' },
    'login-copies',
    OWN_LOGIN,
  ],
  ['bitnami/cassandra:5.0', { CASSANDRA_PASSWORD: 'x' }, 'login-copies'],
])('%s with %j gets %s', ([image, env, expected, script]) => {
  const container = script
    ? { command: ['bash', '-c', `${script}; exec docker-entrypoint.sh cassandra -f`] }
    : {}
  const ring = manifest('db', image, 3, { env: { ...SEEDS, ...env }, container })
  expect(answersFor([ring])).toEqual([expected])
})

test.for([
  ['mysql:8.4', UNKNOWN],
  ['bitnami/mysql:8.4', CLEAR],
])('%s with the settings of a group in a variable gets %s', ([image = '', expected]) => {
  const env = {
    MYSQL_EXTRA_FLAGS:
      '--group-replication-group-seeds=db --gtid-mode=ON --group-replication-local-address=$HOSTNAME:33061',
  }
  expect(answersFor([manifest('db', image, 3, { env })])).toEqual([expected])
})

const disks = (name: string, fields: object): TestObject[] =>
  object('StorageClass', name, { provisioner: 'ebs.csi.aws.com', ...fields })

function racks(classOf: (zone: string) => object): TestObject[][] {
  return ['a', 'b', 'c'].flatMap((zone) => [
    disks(zone, classOf(zone)),
    manifest(`db-${zone}`, 'cassandra', 1, {
      serviceName: 'db',
      env: { CASSANDRA_SEEDS: 'db-a-0.db' },
      claim: { storageClassName: zone },
      spec: { nodeSelector: { [ZONE_LABEL]: zone }, topologySpreadConstraints: [] },
    }),
  ])
}

const inZone = (zone: string): object => ({
  allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE_LABEL, values: [zone] }] }],
})

test.for<[string, (zone: string) => object, string]>([
  ['has no binding mode', () => ({}), UNKNOWN],
  ['is Immediate', () => ({ volumeBindingMode: 'Immediate' }), UNKNOWN],
  ['waits for its pod', () => ({ volumeBindingMode: 'WaitForFirstConsumer' }), CLEAR],
  ["has only the rack's zone", inZone, CLEAR],
])('racks whose class %s', ([, classOf, expected]) => {
  expect(answersFor(racks(classOf))).toEqual([expected])
})

test('a spread constraint needs a class that waits too, also the default one', () => {
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' }
  const [ring] = assess(
    manifest('db', 'cassandra', 3, { env: SEEDS }),
    disks('fast', { metadata: { name: 'fast', annotations } }),
  )
  expect(ring?.result).toBe(UNKNOWN)
  expect(ring?.risks.find(({ id }) => id === 'unclear-placement')?.fix).toMatch(
    /StorageClass fast .*\nvolumeBindingMode: WaitForFirstConsumer$/,
  )
})
