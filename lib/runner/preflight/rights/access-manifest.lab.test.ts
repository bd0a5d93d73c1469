import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { Cluster, statusOf } from '../../../cluster/kube/client/cluster.ts'
import {
  kubeconfigFor,
  RUNNER_TOKEN,
  type TestApiServer,
} from '../../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import { poll } from '../../../base/std/poll.ts'
import { accessManifest } from './access-manifest.ts'

let api: TestApiServer
beforeAll(async () => {
  api = await borrowApiServer()
  for (const document of parseAllDocuments(accessManifest())) {
    await api.cluster.objects.create(document.toJS())
  }
})
afterAll(() => api[Symbol.asyncDispose]())

test('a run with rights in every namespace can’t write its own consent', async () => {
  const kubeconfig = join(api.kubeconfig, '../runner')
  const { server = '' } = api.cluster.kubeconfig.getCurrentCluster() ?? {}
  await writeFile(kubeconfig, kubeconfigFor(server, 'runner', RUNNER_TOKEN))
  const runner = await Cluster.connect({ kubeconfig, context: 'runner' })
  const body = { metadata: { generateName: 'any-' } }
  await runner.core.createNamespacedConfigMap({ namespace: 'default', body })
  // A new policy takes effect a moment later.
  const refusal = await poll({ what: 'the policy to hold', budget: 'stateVisible' }, async () => {
    try {
      await runner.core.createNamespacedConfigMap({ namespace: 'zonefall', body })
      return { done: false, seen: 'allowed' }
    } catch (error) {
      return { done: true, value: error }
    }
  })
  expect(refusal).toMatchObject({
    message: expect.stringContaining('Runs of zonefall may not change what they may break.'),
  })
  expect(statusOf(refusal)).toBe(422)
  await api.cluster.core.createNamespacedConfigMap({ namespace: 'zonefall', body })
})
