import { expect, test } from 'vitest'
import { parseManifests } from '../manifests.ts'
import { placeManifests } from '../transform/place-manifests.ts'

function place(kind: string, spec: string, metadata = ''): unknown {
  const text = `{ apiVersion: example.com/v1, kind: ${kind}, metadata: { name: books, ${metadata} }, spec: { ${spec} } }`
  return placeManifests(parseManifests(text, 'db.yaml'), { namespace: 'test' }, 'run').at(-1)
    ?.object
}

test.for([
  [
    'Database',
    'mariaDbRef: { name: a, namespace: shop }',
    'namespace shop in spec.mariaDbRef.namespace',
  ],
  ['Role', 'clusterNamespace: shop', 'namespace shop'],
  ['User', 'clusterRef: shop/ledger', 'namespace shop'],
  ['User', 'targetNamespaces: [test, shop]', 'namespace shop in spec.targetNamespaces.1'],
  ['User', 'namespaceSelector: {}', 'other namespaces'],
  ['Schema', 'dsn: "mysql://u:p@ledger.shop.svc.cluster.local/db"', 'namespace shop in spec.dsn'],
  ['Ring', 'datacenters: [{ metadata: { name: a, namespace: shop } }]', 'namespace shop'],
  ['Ring', 'datacenters: [{ k8sContext: east }]', 'context in spec.datacenters.0.k8sContext'],
  ['Ring', 'additionalSeeds: [192.0.2.7]', 'server 192.0.2.7'],
  ['Ring', 'externalSeeds: ["2001:db8::7"]', 'server 2001:db8::7'],
  ['Ring', 'env: [{ name: CASSANDRA_SEEDS, value: "own,ring.shop:7000" }]', 'server ring.shop in'],
  ['Set', 'externalNodes: [{ host: db.example.com }]', 'server db.example.com'],
  ['ExternalMariaDB', 'host: ledger.shop', 'server ledger.shop'],
] as const)('a %s with %s is refused', ([kind, spec, message]) => {
  expect(() => place(kind, spec)).toThrow(message)
})

test.for([
  ['Ring', 'additionalSeeds: [], k8sContext: "", seeds: "ring-seeds,127.0.0.1"'],
  ['Ring', 'securityContext: { fsGroupChangePolicy: Always }, image: bitnami/ring'],
  ['Ring', 'affinity: { podAntiAffinity: { namespaces: [shop] } }, podLabels: { namespace: shop }'],
  ['User', 'host: 192.0.2.7'],
  ['Certificate', 'commonName: ledger.shop.svc'],
  ['SecretStore', 'provider: { vault: { namespace: team } }'],
] as const)('a %s with %s is deployed', ([kind, spec]) => {
  expect(place(kind, spec)).toMatchObject({ kind })
})

test("a reference to the manifests' own namespace moves with them", () => {
  expect(place('Database', 'ref: { namespace: shop }', 'namespace: shop')).toMatchObject({
    spec: { ref: { namespace: 'test' } },
  })
})
