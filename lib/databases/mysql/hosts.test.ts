import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadManifests } from '../../cluster/manifests/manifests.ts'
import { findWorkload, podsOf } from '../../cluster/manifests/workload/workload.ts'
import { mysqlFacts } from './facts.ts'
import { hostsFor } from './hosts.ts'

const CHART = findWorkload(
  await loadManifests(join(import.meta.dirname, 'testing/chart.yaml')),
  mysqlFacts.port,
)
const primary = { pod: 'db-0', isElected: false }
const group = { pod: 'db-0', isElected: true }

/** Three pods, of which the first is the primary. */
const pods = [0, 1, 2].map((index) => ({
  name: `db-${index}`,
  labels: {
    app: 'shop-db',
    role: index === 0 ? 'primary' : 'replica',
    'statefulset.kubernetes.io/pod-name': `db-${index}`,
  },
}))
const services = (...selectors: readonly Readonly<Record<string, string>>[]) => ({
  sets: [
    { statefulSet: 'db', firstOrdinal: 0, replicas: 3, claims: [], governingService: 'db' },
  ] as const,
  services: selectors.map((selector, index) => ({ name: `service-${index}`, selector })),
})

test('a chart’s own names lead to its servers', () => {
  expect(hostsFor(CHART, pods, primary)).toEqual({
    writesTo: 'db-0.shop-db-headless',
    readsFrom: 'shop-db-read',
  })
})

test('a Service that follows the primary gets the writes, and one for replicas the reads', () => {
  const all = { app: 'shop-db' }
  const roles = services(all, { ...all, role: 'primary' }, { ...all, role: 'replica' })
  const expected = { writesTo: 'service-1', readsFrom: 'service-2' }
  expect(hostsFor(roles, pods, primary)).toEqual(expected)
  expect(hostsFor(roles, pods, group)).toEqual(expected)
})

test('without such Services, the pods’ own names are used', () => {
  const other = services({ app: 'other' }, {})
  expect(hostsFor(other, pods, primary)).toEqual({ writesTo: 'db-0.db', readsFrom: 'db' })
  expect(hostsFor(other, pods, group)).toEqual({ writesTo: 'db', readsFrom: 'db' })
})

test('a StatefulSet for the primary and one for its replicas have their own names', async () => {
  const path = join(import.meta.dirname, 'testing/primary-secondary.yaml')
  const workload = findWorkload(await loadManifests(path), mysqlFacts.port)
  const named = podsOf(workload, 3).map(({ name, set }) => ({
    name,
    labels: { app: 'shop-db', role: set === workload.sets[0] ? 'primary' : 'secondary' },
  }))
  const first = { pod: 'shop-db-primary-0', isElected: false }
  const writesTo = 'shop-db-primary'
  expect(hostsFor(workload, named, first)).toEqual({ writesTo, readsFrom: 'shop-db-secondary' })
  expect(hostsFor({ ...workload, services: [] }, named, first)).toEqual({
    writesTo: 'shop-db-primary-0.shop-db-primary-headless',
    readsFrom: 'shop-db-secondary-headless',
  })
})
