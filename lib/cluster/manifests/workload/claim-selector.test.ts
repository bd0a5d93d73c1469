import { expect, test } from 'vitest'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { findClaimsOfSet, isClaimNameOf } from './claim-selector.ts'

const cluster = {
  apiVersion: 'postgresql.cnpg.io/v1',
  kind: 'Cluster',
  metadata: { name: 'pg' },
  spec: { inheritedMetadata: { labels: { [RUN_LABEL]: 'r1' } }, tablespaces: [{ name: 'Old_2' }] },
}

test('the undo of a Cluster finds its claims, and not those of a similar name', () => {
  const { selector, prefixes = [] } = findClaimsOfSet(cluster) ?? {}
  const own = ['pg-1', 'pg-12-wal', 'pg-3-tbs-old-2']
  const others = ['pg', 'pg-wal', 'pg-2-1', 'pg-2-1-wal', 'pg-1-backup', 'data-pg-1']

  expect(selector).toBe(`cnpg.io/cluster=pg,${RUN_LABEL}=r1`)
  expect([...own, ...others].filter((name) => isClaimNameOf(prefixes, name))).toEqual(own)
})

test('another project’s Cluster has no known claims', () => {
  expect(findClaimsOfSet({ ...cluster, apiVersion: 'cluster.x-k8s.io/v1' })).toBeUndefined()
})
