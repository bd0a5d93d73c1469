import { expect, test } from 'vitest'
import { chooseContactPoint } from './contact-point.ts'

const set = {
  statefulSet: 'db',
  firstOrdinal: 0,
  replicas: 2,
  claims: [],
  governingService: 'nodes',
}
const SEED = { name: 'seed', selector: { rack: 'a' } }
const CLIENT = { name: 'client', selector: { app: 'db' } }
const SERVICES = [
  { metadata: { name: 'nodes' }, spec: { clusterIP: 'None' } },
  { metadata: { name: 'seed' }, spec: { ports: [{ port: 9042 }] } },
  {
    metadata: { name: 'client' },
    spec: { ports: [{ port: 80 }, { port: 9000, targetPort: 'cql' }] },
  },
]
const PODS = ['a', 'b'].map((rack) => ({
  metadata: { labels: { app: 'db', rack } },
  spec: { containers: [{ name: 'db', ports: [{ name: 'cql', containerPort: 9042 }] }] },
}))

const hostFor = (services: readonly (typeof SEED | typeof CLIENT)[], given?: string): string =>
  chooseContactPoint({ namespace: 'n', services, sets: [set], port: 9042 }, SERVICES, PODS, given)
    .host

test('takes the Service of the settings, then one for all pods, then the headless one', () => {
  expect(hostFor([SEED, CLIENT], 'seed')).toBe('seed.n.svc.cluster.local:9042')
  expect(hostFor([SEED, CLIENT])).toBe('client.n.svc.cluster.local:9000')
  expect(hostFor([SEED])).toBe('nodes.n.svc.cluster.local')
})

test('refuses a Service or a port that does not exist', () => {
  expect(() => hostFor([], 'other')).toThrow('only nodes, seed, client')
  expect(() => hostFor([], 'client:1')).toThrow('no port 1')
})
