import { expect, test } from 'vitest'
import { applyObjects } from '../../../cluster/manifests/apply.ts'
import { parseManifests } from '../../../cluster/manifests/manifests.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import { findWorkload } from '../../../cluster/manifests/workload/workload.ts'
import { poll } from '../../../base/std/poll.ts'
import { CreationProblem, failedCreations } from './creation-problem.ts'

const MANIFESTS = parseManifests(
  `
apiVersion: v1
kind: Service
metadata: { name: ring }
spec: { clusterIP: None, selector: { part: ring } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ring }
spec:
  serviceName: ring
  ordinals: { start: 1 }
  selector: { matchLabels: { part: ring } }
  template:
    metadata: { labels: { part: ring } }
    spec: { priorityClassName: urgent, containers: [{ name: db, image: db }] }
  volumeClaimTemplates:
    - metadata: { name: disk }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`,
  'ring.yaml',
)

test('the StatefulSet controller’s own words say why there is no pod', async () => {
  await using api = await borrowApiServer()
  const { cluster } = api
  const log = {
    change: async <T>(_: unknown, work: () => Promise<T>) => ({ id: '', value: await work() }),
    undone: () => undefined,
    pending: () => [],
  }
  await applyObjects(cluster, log, MANIFESTS, { namespace: 'default', scope: 'file' })
  const problem = new CreationProblem()
  const workload = findWorkload(MANIFESTS, 9042)
  const [unmade] = await poll(
    { what: 'a pod that is not made', budget: 'stateVisible' },
    async () => {
      const found = problem.find(await failedCreations(cluster, workload), [])
      return found[0]?.isHopeless ? { done: true, value: found } : { done: false, seen: found }
    },
  )
  expect(unmade).toEqual({
    pod: 'ring-1',
    said: 'pods "ring-1" is forbidden: no PriorityClass with name urgent was found',
    isHopeless: true,
  })
  // The event outlives its StatefulSet, and the next database may have none.
  await cluster.apps.deleteNamespacedStatefulSet({ namespace: 'default', name: 'ring' })
  expect(await failedCreations(cluster, workload)).toEqual([])
}, 120_000)
