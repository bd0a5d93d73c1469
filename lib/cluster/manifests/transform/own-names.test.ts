import { describe, expect, it } from 'vitest'
import { mapStrings } from './map-strings.ts'
import { parseManifests } from '../manifests.ts'
import { ownNames } from './own-names.ts'

/** A ring as a chart renders it, with room for one more object. */
const withRing = (more = '') =>
  parseManifests(
    `
apiVersion: v1
kind: Service
metadata: {name: ring}
---
apiVersion: v1
kind: Service
metadata: {name: ring-seeds}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ring}
spec:
  template:
    spec:
      containers:
        - env:
            - {name: SEEDS, value: ring-0.ring.orders.svc.cluster.local}
---
${more}`,
    'f.yaml',
  )

describe('names that lead to the manifests’ own Services', () => {
  const { rewrite } = ownNames(withRing(), 'run')

  it.each([
    ['ring-0.ring.orders.svc.cluster.local', 'ring-0.ring.run.svc.cluster.local'],
    ['ring-0.ring.orders.svc', 'ring-0.ring.run.svc'],
    ['ring-0.ring.orders.svc.example.internal.', 'ring-0.ring.run.svc.example.internal.'],
    ['ring-0.ring.orders', 'ring-0.ring.run'],
    ['ring.orders', 'ring.run'],
    ['ring.orders:9042,ring-seeds.orders:9042', 'ring.run:9042,ring-seeds.run:9042'],
    ['*.ring.orders.svc', '*.ring.run.svc'],
    ['*.ring.orders', '*.ring.run'],
    ['cassandra://user@ring.orders/keyspace', 'cassandra://user@ring.run/keyspace'],
    ['$(POD_NAME).ring.orders', '$(POD_NAME).ring.run'],
    ['ring-${i}.ring.orders.', 'ring-${i}.ring.run.'],
    ['$HOSTNAME.ring.orders', '$HOSTNAME.ring.run'],
    ['seeds: "ring-0.ring.orders,ring-1.ring.orders"', 'seeds: "ring-0.ring.run,ring-1.ring.run"'],
    ['ring.default', 'ring.run'],
    // Another ring of the same name doesn't belong to the run either.
    ['ring-0.ring.archive.svc', 'ring-0.ring.run.svc'],
    ['--namespace=orders', '--namespace=run'],
    ['--namespace orders', '--namespace run'],
    ['{"namespace": "orders"}', '{"namespace": "run"}'],
    ['NAMESPACE=orders; start', 'NAMESPACE=run; start'],
    ['kubectl get pods -n orders', 'kubectl get pods -n run'],
  ])('%s becomes %s', (text, expected) => expect(rewrite(text)).toBe(expected))

  it.each([
    'ring-0.ring',
    'ring',
    'kafka.orders.svc.cluster.local',
    'spring.orders.svc',
    'ring.orders.example.com',
    'log.ring.orders',
    'ring.ordersx',
    'orders',
    'INSERT INTO orders',
    'echo -n orders',
    'the namespace ordersx',
  ])('%s stays', (text) => expect(rewrite(text)).toBe(text))
})

describe('the namespaces that manifests take for their own', () => {
  it.each([
    ['their objects name', 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop}'],
    ['they make', 'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}'],
    [
      'a variable names',
      'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {POD_NAMESPACE: shop}',
    ],
    [
      'a container’s variable names',
      'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{env: [{name: NAMESPACE, value: shop}]}]}',
    ],
    [
      'a pod’s name shows',
      'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {hosts: "ring-0.ring.shop ring-1.ring.shop"}',
    ],
  ])('are those that %s', (_how, more) => {
    const { homes, rewrite } = ownNames(withRing(more), 'run')
    expect([...homes].toSorted()).toEqual(['default', 'orders', 'shop'])
    expect(rewrite('ring.shop')).toBe('ring.run')
  })
})

it('reads what is in a Secret', () => {
  const data = (text: string) => Buffer.from(text).toString('base64')
  const [secret] = parseManifests(
    `apiVersion: v1
kind: Secret
metadata: {name: a}
data: {hosts: ${data('ring.orders.svc')}, key: ${Buffer.from([0xff, 0xfe, 0x72]).toString('base64')}}
stringData: {hosts: ring.orders.svc}`,
    'f.yaml',
  )
  if (!secret) throw new Error('no Secret')
  const { rewrite } = ownNames([...withRing(), secret], 'run')
  expect(mapStrings(secret.object, rewrite)).toMatchObject({
    data: { hosts: data('ring.run.svc'), key: '//5y' },
    stringData: { hosts: 'ring.run.svc' },
  })
})
