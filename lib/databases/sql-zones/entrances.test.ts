import { expect, test } from 'vitest'
import { assess, nodes, workload } from '../../discovery/survey/testing/objects.ts'
import { entrancesOf } from './entrances.ts'

test.for([
  ['db-primary', 'k8s.mariadb.com/v1alpha1', false],
  ['db-first', 'k8s.mariadb.com/v1alpha1', true],
  ['db-primary', 'apps/v1', true],
  ['db-primary', undefined, true],
] as const)(
  'survey and trial agree on the Service %s with an owner of %s',
  ([name, apiVersion, isPinned]) => {
    const ownerReferences = apiVersion ? [{ apiVersion, kind: 'Owner', name: 'db', uid: '' }] : []
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace: 'shop', ownerReferences },
      spec: { selector: { 'statefulset.kubernetes.io/pod-name': 'db-0' } },
    }
    const args = ['--wsrep-on=ON', '--wsrep-cluster-address=gcomm://db']
    const [database] = assess(
      nodes(),
      workload('db', 'mariadb', 'a1 b1 c1', { container: { args } }),
      [service],
    )

    expect(entrancesOf({ services: [service], pods: [], servers: [], port: 3306 })).toMatchObject([
      { isPinned },
    ])
    expect(database?.risks.some(({ id }) => id === 'service-to-one-pod')).toBe(isPinned)
    // Nobody has seen where the operator runs.
    expect(database?.result).toBe(isPinned ? 'at-risk' : 'cant-tell')
  },
)
