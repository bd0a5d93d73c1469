import { expect, test } from 'vitest'
import { setupManifests } from '../../project/setup-manifests.ts'
import { judgeVersion } from './version.ts'

test('Valkey Cluster is refused before Kubernetes 1.35, but stops no other database', async () => {
  const valkey = await setupManifests('valkey-cluster', {})
  const both = [...valkey, ...(await setupManifests('etcd', {}))]
  expect(judgeVersion(valkey, 'v1.34.3-eks-1').refusals).toMatchObject([{ check: 'version' }])
  expect(judgeVersion(valkey, 'v1.35.0')).toEqual({ refusals: [], notes: [] })
  expect(judgeVersion(both, 'v1.34.3')).toEqual({
    refusals: [],
    notes: [expect.stringContaining('1.35')],
  })
})
