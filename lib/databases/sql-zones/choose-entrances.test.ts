import type { V1Pod, V1Service, V1ServicePort } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { chooseEntrances, type ChosenEntrances } from './choose-entrances.ts'
import { entranceRisks } from './entrance-risks.ts'
import { entrancesOf } from './entrances.ts'

type Labels = Record<string, string>
const POD_NAME = 'statefulset.kubernetes.io/pod-name'
const servers = ['db-0', 'db-1', 'db-2']

function pod(name: string, image: string, labels: Labels): V1Pod {
  const ports = [{ name: 'second', containerPort: 6447 }]
  return {
    metadata: { name, labels },
    spec: { containers: [{ name, image, ports }] },
    status: { podIP: `ip of ${name}` },
  }
}

function service(name: string, selector: Labels, ...given: (number | V1ServicePort)[]): V1Service {
  const ports = given.map((port) => (typeof port === 'number' ? { port } : port))
  return { metadata: { name }, spec: { selector, ports, clusterIP: name === 'db' ? 'None' : 'ip' } }
}

const pods = [
  ...servers.map((name, i) =>
    pod(name, 'mysql', { app: 'db', [POD_NAME]: name, role: i === 0 ? 'primary' : 'replica' }),
  ),
  ...['own', 'haproxy', 'mysqld-exporter'].map((app) => pod(`${app}-0`, app, { app })),
]
const [DB, OWN] = [{ app: 'db' }, { app: 'own' }]
const router = service('front', OWN, 6446, { port: 3307, targetPort: 'second' }, 6448, 8443)
const pinned = service('db-write', { [POD_NAME]: 'db-0' }, 3306)
const following = service('main', { role: 'primary' }, 3306)
const replicas = service('db-read', { role: 'replica' }, 3306)

function choose(added: readonly V1Service[], settings = {}, writers = ['db-0']): ChosenEntrances {
  const services = [service('db', DB, 3306), ...added]
  const all = entrancesOf({ services, pods, servers, port: 3306 })
  return chooseEntrances(all, { servers, writers }, settings)
}

test.each<[string, V1Service[], string?, string?]>([
  ['only a headless Service', []],
  ['MySQL Router', [following, replicas, router], 'front:6446', 'front:3307'],
  ['ProxySQL', [service('proxysql', OWN, 6032, 6033)], 'proxysql:6033'],
  ['an unknown proxy', [pinned, replicas, service('way', OWN, 3306)], 'way', 'db-read'],
  ['a proxy beside each server', [service('side', DB, 6446)], 'side:6446'],
  [
    'HAProxy',
    [
      service(
        'lb',
        { app: 'haproxy' },
        { name: 'stats', port: 70 },
        { name: 'read-only', port: 5000 },
        5001,
      ),
    ],
    'lb:5001',
    'lb:5000',
  ],
  ['an exporter', [service('seen', { app: 'mysqld-exporter' }, { name: 'mysql', port: 9104 })]],
  ['a Service for the primary', [pinned, following], 'main'],
  ['a pinned Service', [pinned, replicas], 'db-write', 'db-read'],
  ['a Service for each pod', servers.map((name) => service(name, { [POD_NAME]: name }, 3306))],
])('chooses the addresses of an application with %s', (_what, services, ...[writes, reads]) => {
  const chosen = choose(services)
  expect([chosen.writes?.name, chosen.untestedReads?.name]).toEqual([writes, reads])
  expect(chosen.reads).toBeUndefined()
})

test('does not go around a pinned Service whose pod is not the primary', () => {
  expect(choose([pinned], {}, ['db-1']).writes?.name).toBe('db-write')
})

test('writes to any member of a multi-primary group', () => {
  expect(choose([service('members', DB, 3306)], {}, servers).writes?.name).toBe('members')
})

test('obeys the settings, and names the other addresses', () => {
  expect(choose([router, following], { writesTo: 'main', readsFrom: 'front' })).toMatchObject({
    writes: { name: 'main' },
    reads: { name: 'front:3307' },
    untested: [{ name: 'front:6446' }],
  })
})

test.each(['fornt', 'front:1'])('refuses the setting %s with the candidates', (writesTo) => {
  expect(() => choose([router], { writesTo })).toThrow(
    `writesTo names "${writesTo}", which is not among the Services. Choose one of db:3306, front:3307, front:6446.`,
  )
})

const risksOf = (services: readonly V1Service[], zones: readonly string[]): unknown[] =>
  entranceRisks(choose(services), () => zones.map((zone) => ({ pod: 'p', zone }))).map((risk) => [
    risk.id,
    risk.zones,
  ])

test('only an address that clients use makes its zone dangerous', () => {
  expect(risksOf([router, pinned], ['a'])).toEqual([
    ['proxy-in-one-zone', ['a']],
    ['service-to-one-pod', undefined],
  ])
  expect(risksOf([pinned], ['a'])).toEqual([['service-to-one-pod', ['a']]])
  expect(risksOf([router], ['a', 'b'])).toEqual([])
})

test('a Service for the replicas is a danger only if the settings name it', () => {
  const risksWith = (settings: object): unknown[] =>
    entranceRisks(choose([following, replicas], settings), () => [{ pod: 'p', zone: 'b' }])
  const id = 'reads-in-one-zone'
  expect(risksWith({ readsFrom: 'db-read' })).toMatchObject([
    { id, severity: 'high', effect: 'outage', zones: ['b'] },
  ])
  expect(risksWith({})).toEqual([
    {
      id,
      severity: 'medium',
      reason: expect.stringContaining('only in b'),
      fix: expect.stringContaining("readsFrom: 'db-read'"),
    },
  ])
})

test('follows the endpoints of Services without a selector, but only to the servers', () => {
  const leads = { 'a-external': '192.0.2.1', 'db-ha': 'ip of db-0', 'db-primary': 'ip of db-ha' }
  const services = Object.keys(leads).map((name) => ({
    metadata: { name },
    spec: { clusterIP: `ip of ${name}`, ports: [{ port: 3306 }] },
  }))
  const slices = Object.entries(leads).map(([name, address]) => ({
    metadata: { labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    endpoints: [{ addresses: [address] }],
  }))
  expect(entrancesOf({ services, slices, pods, servers, port: 3306 })).toMatchObject([
    { name: 'db-ha', leadsTo: 'servers', pods: ['db-0'] },
    { name: 'db-primary', leadsTo: 'servers', pods: ['db-0'] },
  ])
})
