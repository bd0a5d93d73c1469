import { describe, expect, test } from 'vitest'
import { manifest, object } from '../survey/testing/manifests.ts'
import { assess, type TestObject } from '../survey/testing/objects.ts'

const apiVersion = 'postgresql.cnpg.io/v1'
const cluster = (spec = {}) =>
  object('Cluster', 'db', { apiVersion, spec: { instances: 3, ...spec } })
const severities = (id: string, ...objects: TestObject[][]) =>
  assess(...objects)
    .flatMap(({ risks }) => risks.filter((risk) => risk.id === id).map(({ severity }) => severity))
    .join()
const patroni = (postgresql = '{}') =>
  manifest('db', 'patroni', 3, {
    file: `bootstrap: { dcs: { ttl: 30, postgresql: ${postgresql} } }`,
  })

test('a slot without a limit is a note', () => {
  const notes = (objects: TestObject[]) => severities('slot-fills-disk', objects)
  const limit = (size: string) => ({ postgresql: { parameters: { max_slot_wal_keep_size: size } } })
  expect([cluster(), cluster(limit('-1')), patroni()].map(notes)).toEqual(['low', 'low', 'low'])
  const mended = [
    cluster(limit('1GB')),
    cluster({ replicationSlots: { highAvailability: { enabled: false } } }),
    patroni('{ use_slots: false }'),
    patroni('{ parameters: { max_slot_wal_keep_size: 1GB } }'),
  ]
  expect(mended.map(notes)).toEqual(['', '', '', ''])
})

test('a proxy that keeps dead connections is a note', () => {
  const notes = (proxy: TestObject[]) => severities('proxy-keeps-connections', cluster(), proxy)
  const proxy = (image: string, fileName: string, file: string) =>
    manifest('front', image, 2, { kind: 'Deployment', fileName, file })
  const pgbouncer = (line: string) => proxy('pgbouncer', 'p.ini', `[pgbouncer]\n${line}`)
  const haproxy = (more: string) =>
    proxy('haproxy', 'h.cfg', `backend db\n server a db:5432 check ${more}`)
  const pooler = (parameters: object) =>
    object('Pooler', 'front', {
      apiVersion,
      spec: { cluster: { name: 'db' }, pgbouncer: { parameters } },
    })
  const faulty = [
    pgbouncer('; tcp_user_timeout = 1'),
    pgbouncer('tcp_user_timeout = 0'),
    haproxy(''),
    pooler({}),
  ]
  expect(faulty.map(notes)).toEqual(['low', 'low', 'low', 'low'])
  const mended = [
    pgbouncer('tcp_user_timeout = 9000'),
    haproxy('on-marked-down shutdown-sessions'),
    pooler({ tcp_user_timeout: '9000' }),
    manifest('front', 'pgbouncer', 2, { kind: 'Deployment' }),
  ]
  expect(mended.map(notes)).toEqual(['', '', '', ''])
})

describe('a webhook that must approve a failover', () => {
  const rule = { apiGroups: [''], operations: ['UPDATE'], resources: ['pods'] }
  const webhook = (fields: object, replicas = 1) => [
    ...object('ValidatingWebhookConfiguration', 'policy', {
      apiVersion: 'admissionregistration.k8s.io/v1',
      webhooks: [
        {
          name: 'x',
          clientConfig: { service: { namespace: 'default', name: 'policy' } },
          rules: [rule],
          ...fields,
        },
      ],
    }),
    ...object('Service', 'policy', { spec: { selector: { app: 'policy' } } }),
    ...manifest('policy', 'policy', replicas, { kind: 'Deployment' }),
  ]
  const except = (name: string) => ({
    namespaceSelector: {
      matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'NotIn', values: [name] }],
    },
  })

  test.for<[object, number, string]>([
    [{}, 1, 'high'],
    [{ rules: [{ apiGroups: ['*'], operations: ['*'], resources: ['*'] }] }, 1, 'high'],
    [except('kube-system'), 1, 'high'],
    [{ namespaceSelector: { matchLabels: { policy: 'on' } } }, 1, 'low'],
    [{}, 0, 'low'],
    [{}, 2, ''],
    [except('default'), 1, ''],
    [{ failurePolicy: 'Ignore' }, 1, ''],
    [{ objectSelector: { matchLabels: { app: 'other' } } }, 1, ''],
    [{ rules: [{ ...rule, operations: ['CREATE'] }] }, 1, ''],
  ])('%j with %i pods gives "%s"', ([fields, replicas, severity]) => {
    for (const database of [cluster(), patroni()])
      expect(severities('webhook-in-one-zone', database, webhook(fields, replicas))).toBe(severity)
  })

  test('it means nothing to a database that elects its leader by itself', () => {
    expect(severities('webhook-in-one-zone', manifest('db', 'etcd', 3), webhook({}))).toBe('')
  })
})

test('"no risk found" names what it assumes of the outage', () => {
  const [etcd] = assess(manifest('db', 'etcd', 3, { env: { ETCD_INITIAL_CLUSTER: 'x' } }))
  expect(etcd?.reason).toMatch(
    /assumes that the zone fails cleanly, that the others can carry its load, and that the API server stays up/,
  )
})
