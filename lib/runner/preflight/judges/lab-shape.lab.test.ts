import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import { ZONE_LABEL } from '../../../cluster/kube/volume-affinity.ts'
import { obstaclesOn } from './lab-shape.ts'
import { labFor } from '../../project/lab-for.ts'

let api: TestApiServer
beforeAll(async () => {
  api = await borrowApiServer()
  for (const name of ['us-east-1a', 'us-east-1b', 'us-east-1c']) {
    const metadata = { name, labels: { [ZONE_LABEL]: name, pool: 'db' } }
    const status = { allocatable: { cpu: '2', memory: '4Gi', pods: '17' } }
    await api.cluster.core.createNode({ body: { metadata, status } })
  }
})
afterAll(() => api[Symbol.asyncDispose]())

const servers = (storageClass: string) => `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  template: { spec: { nodeSelector: { pool: db }, containers: [{ name: db, image: db }] } }
  volumeClaimTemplates: [{ metadata: { name: data }, spec: { storageClassName: ${storageClass} } }]
---
`
const withClass = (provisioner: string) =>
  `${servers('fast')}{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: fast }, provisioner: ${provisioner} }`
const POOL = `
apiVersion: karpenter.sh/v1
kind: NodePool
metadata: { name: db }
spec:
  template:
    metadata: { labels: { pool: db } }
    spec: { requirements: [{ key: ${ZONE_LABEL}, operator: In, values: [us-east-1b] }] }
`

test.for([
  ['EBS', servers('gp3'), []],
  ['disks that keep their data', servers('local-path'), []],
  ['volumes that are made by hand', withClass('kubernetes.io/no-provisioner'), []],
  ['a class that is named like instance stores', servers('local-nvme'), [/has only EBS/]],
  ['a provisioner of instance stores', withClass('topolvm.io'), [/has only EBS/]],
  ['a pool in one zone', servers('gp3') + POOL, [/keep pool=db in us-east-1b, but/]],
] as const)('a plain lab that is up, and manifests with %s', async ([, text, expected]) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-shape-'))
  const db = join(folder.path, 'db.yaml')
  await writeFile(db, text)
  const { shape } = await labFor(['db'], { db })
  expect(await obstaclesOn(api.cluster, ['db'], { manifests: { db } }, shape)).toEqual(
    expected.map((one) => expect.stringMatching(one)),
  )
})
