import type { V1Pod, V1Service } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { entrancesOf } from '../sql-zones/entrances.ts'
import type { Layout } from './layout.ts'
import { chooseServices, ownEntrances, type Route, routeOf, type ServerLookup } from './route.ts'

function pod(name: string, labels: Record<string, string>, containerPort: number): V1Pod {
  const container = { name: 'main', image: name, ports: [{ containerPort }] }
  return {
    metadata: { name, labels },
    spec: { containers: [container], hostname: name, subdomain: 'pods' },
    status: { podIP: `ip-of-${name}` },
  }
}

function service(name: string, selector: Record<string, string>, port: number): V1Service {
  const clusterIP = name === 'pods' ? 'None' : `ip-of-${name}`
  return { metadata: { name }, spec: { selector, clusterIP, ports: [{ port }] } }
}

const PARTS = {
  primary: { services: [service('primary', { role: 'primary' }, 6379)], others: [] },
  sentinel: {
    services: [service('sentinel', { app: 's' }, 26_379)],
    others: [pod('s-x', { app: 's' }, 26_379)],
  },
  proxy: {
    services: [service('front', { app: 'p' }, 6379)],
    others: [pod('haproxy', { app: 'p' }, 6379)],
  },
  stranger: {
    services: [service('cache', { app: 'c' }, 6379)],
    others: [pod('redis', { app: 'c' }, 6379)],
  },
}
const SENTINELS: ServerLookup = {
  driver: { locate: async () => undefined },
  helpers: { sentinel: 26_379 },
}
type Part = keyof typeof PARTS

function route(parts: readonly Part[], writesTo?: string, lookup: ServerLookup = SENTINELS): Route {
  const layout: Layout = {
    namespace: 'shop',
    port: 6379,
    servers: [pod('db-0', { app: 'db', role: 'primary' }, 6379), pod('db-1', { app: 'db' }, 6379)],
    others: parts.flatMap((part) => PARTS[part].others),
    services: [
      service('pods', { app: 'db' }, 6379),
      service('all', { app: 'db' }, 6379),
      ...parts.flatMap((part) => PARTS[part].services),
    ],
    zoneOf: () => 'a',
  }
  const pods = [...layout.servers, ...layout.others, pod('haproxy-of-others', { app: 'o' }, 6379)]
  const services = [...layout.services, service('a-neighbour', { app: 'o' }, 6379)]
  const all = ownEntrances(
    layout,
    entrancesOf({ services, pods, servers: ['db-0', 'db-1'], port: 6379 }),
  )
  const chosen = chooseServices(
    layout,
    lookup,
    { all, writers: ['db-0'] },
    writesTo ? { writesTo } : {},
  )
  return routeOf(layout, lookup, chosen, pods)
}

test.each<[Part[], string | undefined, string]>([
  [['stranger'], undefined, 'db-0, db-1'],
  [['primary'], undefined, 'primary'],
  [['primary', 'sentinel'], undefined, 'the server that the sentinel names'],
  [['primary', 'sentinel'], 'primary', 'primary'],
  [['proxy', 'sentinel'], undefined, 'front'],
  [['proxy', 'sentinel'], 'sentinel', 'the server that the sentinel names'],
])('with %j and writesTo %s, clients write to %s', (parts, writesTo, writes) => {
  expect(route(parts, writesTo).addresses.writes).toBe(writes)
})

test('pods are reached by name, and helpers without one through their Service', () => {
  expect(route(['sentinel']).access).toMatchObject({
    servers: [0, 1].map((n) => ({
      host: `db-${n}.pods.shop.svc.cluster.local`,
      ip: `ip-of-db-${n}`,
    })),
    helpers: { sentinel: [{ host: 'sentinel', port: 26_379 }] },
  })
})

test('clients of a proxy get no way around it', () => {
  const { access, risks } = route(['proxy', 'sentinel'])
  expect([access.writesTo, access.servers, access.helpers]).toEqual(['front', undefined, undefined])
  expect(risks.filter(({ severity }) => severity === 'high')).toMatchObject([
    { id: 'proxy-in-one-zone' },
  ])
})

test('clients that take one host use it only if no Service leads to the primary', () => {
  const hostOf = (parts: Part[], fallbackHost: string) =>
    route(parts, undefined, { fallbackHost }).access.writesTo
  expect(hostOf([], 'pods')).toBe('pods.shop.svc.cluster.local')
  expect(hostOf(['primary'], '')).toBe('primary')
  expect(() => hostOf([], '')).toThrow('No Service in shop')
})

test("a neighbour's Service is refused, even if the settings name it", () => {
  expect(() => route([], 'a-neighbour')).toThrow('is not among the Services')
})
