import { afterAll, beforeAll, expect, test } from 'vitest'
import type { TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import { targetLike } from '../../preflight/testing/target-like.ts'
import { zoneToHit } from './fault-zones.ts'

let api: TestApiServer
beforeAll(async () => {
  api = await borrowApiServer(['a', 'b', 'c'])
})
afterAll(() => api[Symbol.asyncDispose]())

test('a fault is refused if others have put pods on its nodes since the run began', async () => {
  const { cluster } = api
  const hit = (
    fault: 'power-cut' | 'cordon-zone',
    namespaces: readonly string[] = [],
    startedAtEpochMs = 0,
  ) => {
    const scope = { nodeGroups: ['*'], maxBlastRadius: 1, namespaces }
    const target = targetLike({ kind: 'kubeconfig', namespace: 'ours', scope })
    const context = { run: { cluster, target, startedAtEpochMs }, faultContext: { aws: undefined } }
    return zoneToHit(context, fault, 'a')
  }
  const zone = { name: 'a', nodes: [{ name: 'node-a' }] }
  expect(await hit('power-cut')).toEqual(zone)
  const spec = { nodeName: 'node-a', containers: [{ name: 'kafka', image: 'kafka' }] }
  for (const namespace of ['ours', 'payments']) {
    await cluster.core.createNamespace({ body: { metadata: { name: namespace } } })
    const body = { metadata: { name: 'kafka-0' }, spec }
    await cluster.core.createNamespacedPod({ namespace, body })
  }
  await expect(hit('power-cut')).rejects.toMatchObject({
    name: 'PreflightError',
    message: expect.stringContaining('pods of the namespace payments (kafka-0), which the consent'),
    hint: expect.stringContaining('add payments to "namespaces"'),
  })
  expect(await hit('power-cut', ['payments'])).toEqual(zone)
  expect(await hit('cordon-zone')).toEqual(zone)
  // A pod that is older than the run is somebody else's, in the run's namespace too.
  await expect(hit('power-cut', ['payments'], Date.now() + 1000)).rejects.toThrow(
    'pods of the namespace ours (kafka-0)',
  )
  // The owner has removed the namespace from the consent since the run began.
  await cluster.core.createNamespace({ body: { metadata: { name: 'zonefall' } } })
  const body = { metadata: { name: 'consent' }, data: { namespaces: 'shop' } }
  await cluster.core.createNamespacedConfigMap({ namespace: 'zonefall', body })
  await expect(hit('power-cut', ['payments'])).rejects.toThrow('pods of the namespace payments')
})
