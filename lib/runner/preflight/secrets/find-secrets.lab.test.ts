import { afterAll, beforeAll, expect, test } from 'vitest'
import type { TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import { repositoryOf } from '../../../cluster/manifests/testing/repository.ts'
import { judgeManifests } from '../judges/manifests.ts'
import { copiesOf, findNeeded } from './find-secrets.ts'
import type { NeededKind } from './needed-secrets.ts'
import { prepared } from '../testing/prepared.ts'

let api: TestApiServer

beforeAll(async () => {
  api = await borrowApiServer()
  for (const name of ['zonefall', 'ours']) {
    await api.cluster.core.createNamespace({ body: { metadata: { name } } })
  }
}, 120_000)

afterAll(() => api[Symbol.asyncDispose]())

async function problemOf(kind: NeededKind, name: string, namespace: string) {
  const { problems } = await findNeeded(api.cluster, namespace, [{ kind, name, keys: [] }])
  return problems[0]?.text
}

test('a ServiceAccount has to come with the manifests, or be where the database goes', async () => {
  const { core } = api.cluster
  const missing =
    "The ServiceAccount backups that the database's pods run as is neither in its manifests nor in"
  const made = `${missing} the namespace that the run makes for them.`
  expect(await problemOf('ServiceAccount', 'backups', 'new')).toBe(made)
  expect(await problemOf('ServiceAccount', 'backups', 'ours')).toBe(`${missing} namespace ours.`)
  const body = { metadata: { name: 'backups' } }
  await core.createNamespacedServiceAccount({ namespace: 'ours', body })
  expect(await problemOf('ServiceAccount', 'backups', 'ours')).toBeUndefined()
  expect(await problemOf('ServiceAccount', 'backups', 'new')).toBe(made)
  // An operator might create it in each namespace like this.
  await core.createNamespacedServiceAccount({ namespace: 'zonefall', body })
  expect(await problemOf('ServiceAccount', 'backups', 'new')).toBeUndefined()
})

test('classes of pods are looked for in the cluster', async () => {
  expect(await problemOf('PriorityClass', 'system-cluster-critical', 'new')).toBeUndefined()
  expect(await problemOf('PriorityClass', 'urgent', 'new')).toMatch(/urgent .* nor in the cluster/)
  expect(await problemOf('RuntimeClass', 'gvisor', 'new')).toMatch(/gvisor .* nor in the cluster/)
})

test('a ConfigMap is copied from the namespace zonefall, with all that it holds', async () => {
  const needed = [{ kind: 'ConfigMap', name: 'settings', keys: ['a', 'b'] }] as const
  expect(await problemOf('ConfigMap', 'settings', 'new')).toMatch(/settings .* from which a run/)
  const held = { data: { a: '1' }, binaryData: { b: 'Mg==' } }
  const body = { metadata: { name: 'settings' }, ...held }
  await api.cluster.core.createNamespacedConfigMap({ namespace: 'zonefall', body })
  const { toCopy, problems } = await findNeeded(api.cluster, 'new', needed)
  expect(problems).toEqual([])
  expect(copiesOf(toCopy, 'r')[0]?.object).toMatchObject({ kind: 'ConfigMap', ...held })
})

test('a Secret for pulling images is copied where there is one, and never missed', async () => {
  const needed = [{ kind: 'Secret', name: 'pull', keys: [], isOptional: true }] as const
  expect(await findNeeded(api.cluster, 'new', needed)).toEqual({ toCopy: [], problems: [] })
  const body = { metadata: { name: 'pull' } }
  await api.cluster.core.createNamespacedSecret({ namespace: 'zonefall', body })
  expect((await findNeeded(api.cluster, 'new', needed)).toCopy).toHaveLength(1)
})

test('the API server takes the Secrets that stand in on the lab, and not the originals', async () => {
  const type = 'kubernetes.io/basic-auth'
  const secrets = [
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'a' },
      type,
      stringData: { password: 'ENC[x]' },
      sops: { version: '3' },
    },
    {
      apiVersion: 'external-secrets.io/v1',
      kind: 'ExternalSecret',
      metadata: { name: 'b' },
      spec: {
        target: { template: { type: 'kubernetes.io/tls' } },
        data: [{ secretKey: 'tls.crt' }],
      },
    },
  ]
  const chosen = {
    scenarios: [{ id: 'mine/x/y' }],
    manifests: { mine: repositoryOf({ 'secrets.yaml': secrets }) },
  }
  const judge = async (kind: 'lab' | 'kubeconfig') =>
    judgeManifests(
      api.cluster,
      { kind, namespace: 'ours' },
      await prepared(chosen, { kind }, api.cluster),
    )
  expect(await judge('lab')).toEqual([])
  await expect(judge('kubeconfig')).rejects.toThrow(
    /Secret a is encrypted with SOPS.*ExternalSecret b is of a kind/s,
  )
})
