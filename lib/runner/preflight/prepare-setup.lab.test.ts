import { afterAll, beforeAll, expect, test } from 'vitest'
import type { TestApiServer } from '../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../cluster/kube/testing/borrow-api-server.ts'
import { repositoryOf } from '../../cluster/manifests/testing/repository.ts'
import { judgeManifests } from './judges/manifests.ts'
import { missingFor } from './secrets/find-secrets.ts'
import { prepared } from './testing/prepared.ts'

let api: TestApiServer
beforeAll(async () => void (api = await borrowApiServer()))
afterAll(() => api[Symbol.asyncDispose]())

function deployment(pod: object, replicas = 1) {
  const labels = { app: 'a' }
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'a', image: 'a' }], ...pod },
  }
  const spec = { replicas, selector: { matchLabels: labels }, template }
  const object = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'a' }, spec }
  const manifests = { mine: repositoryOf({ 'a.yaml': [object] }) }
  return { scenarios: [{ id: 'mine/x/y' }], manifests }
}

test('a lab that is up keeps the fields that somebody has made it serve', async () => {
  const chosen = deployment({ schedulerName: 'second', runtimeClassName: 'gvisor' })
  const standIns = async () => (await prepared(chosen, {}, api.cluster))[0]?.standIns
  expect(await standIns()).toEqual([
    expect.stringContaining('no scheduler second'),
    expect.stringContaining('no RuntimeClass gvisor'),
  ])
  const metadata = { name: 'gvisor' }
  const rules = [{ apiGroups: [''], resources: ['pods/binding'], verbs: ['create'] }]
  for (const object of [
    { apiVersion: 'node.k8s.io/v1', kind: 'RuntimeClass', metadata, handler: 'runc' },
    { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata, rules },
  ])
    await api.cluster.objects.create(object)
  expect(await standIns()).toEqual([])
})

test('a cluster need not have what only a workload without pods names', async () => {
  const target = { kind: 'eks', namespace: 'default' } as const
  const check = async (replicas: number) => {
    const chosen = deployment({ priorityClassName: 'urgent' }, replicas)
    const setups = await prepared(chosen, target, api.cluster)
    await judgeManifests(api.cluster, target, setups)
    return missingFor(setups[0]!, api.cluster, 'default')
  }
  expect(await check(0)).toEqual([])
  await expect(check(1)).rejects.toThrow('needs the PriorityClass urgent')
})

test('on a cluster without EBS, a class for EBS becomes a copy of the default class', async () => {
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' }
  const body = { metadata: { name: 'standard', annotations }, provisioner: 'rancher.io/local-path' }
  await api.cluster.storage.createStorageClass({ body })
  const chosen = { scenarios: [{ id: 'etcd/x/y' }], manifests: {} }
  const [setup] = await prepared(chosen, { kind: 'kubeconfig' }, api.cluster)
  expect(setup?.objects.map(({ object }) => object)).toContainEqual(
    expect.objectContaining({ kind: 'StorageClass', provisioner: body.provisioner }),
  )
  expect(setup?.standIns).toEqual([expect.stringContaining('default class standard')])
})
