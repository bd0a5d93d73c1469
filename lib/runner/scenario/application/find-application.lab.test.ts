import type { V1ServiceSpec } from '@kubernetes/client-node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import type { ApplicationRequests } from '../../../base/model/application.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { CONSENT } from '../../../base/model/safety-rules.ts'
import { type ApplicationPlace, findApplication } from '../../preflight/find-application.ts'

const SHOP = { selector: { app: 'shop' }, ports: [{ port: 80 }] }
const OWN = { namespace: 'shared', runId: 'k3f9', isLab: false }
const RUNNING = { namespace: 'shared', isLab: false }

let api: TestApiServer

beforeAll(async () => {
  api = await borrowApiServer()
  const { core } = api.cluster
  for (const name of [CONSENT.namespace, 'shared', 'front', 'zonefall-k3f9']) {
    await core.createNamespace({ body: { metadata: { name } } })
  }
  const services: [string, string, V1ServiceSpec, string?][] = [
    ['shared', 'shop', SHOP, 'k3f9'],
    ['shared', 'payments', SHOP],
    ['shared', 'older', SHOP, 'a1b2'],
    ['shared', 'alias', { ...SHOP, type: 'ExternalName', externalName: 'shop.invalid' }, 'k3f9'],
    ['shared', 'by-hand', { ports: [{ port: 80 }] }, 'k3f9'],
    ['front', 'shop', SHOP],
    ['zonefall-k3f9', 'by-operator', SHOP],
  ]
  for (const [namespace, name, spec, run] of services) {
    const labels = run === undefined ? {} : { [RUN_LABEL]: run }
    await core.createNamespacedService({ namespace, body: { metadata: { name, labels }, spec } })
  }
  const body = { metadata: { name: CONSENT.name } }
  await core.createNamespacedConfigMap({ namespace: CONSENT.namespace, body })
}, 120_000)

afterAll(() => api[Symbol.asyncDispose]())

async function hostOf(
  url: string,
  place: ApplicationPlace,
  more: Partial<ApplicationRequests> = {},
): Promise<string> {
  return (await findApplication(api.cluster, { url, read: 'GET /', ...more }, place)).host
}

async function consent(data: Record<string, string>): Promise<void> {
  const body = { metadata: { name: CONSENT.name }, data }
  await api.cluster.core.replaceNamespacedConfigMap({ ...CONSENT, body })
}

test("the run's own Services may be called", async () => {
  expect(await hostOf('http://shop', OWN)).toBe('shop.shared.svc.cluster.local')
  expect(await hostOf('http://by-operator', { ...OWN, namespace: 'zonefall-k3f9' })).toBe(
    'by-operator.zonefall-k3f9.svc.cluster.local',
  )
})

test.for([
  ['http://payments', 'The manifests have no Service payments'],
  ['http://older', 'The manifests have no Service older'],
  ['http://shop.front', 'names a namespace'],
  ['http://alias', 'selects no pods'],
  ['http://by-hand', 'selects no pods'],
  ['http://shop:81', 'has no port 81, only 80'],
  ['http://typo', 'There is no Service shared/typo'],
] as const)('%s is refused: %s', async ([url, text]) => {
  await expect(hostOf(url, OWN)).rejects.toThrow(text)
})

test('the application of a running database needs its own line in the consent', async () => {
  await consent({ namespaces: '*', applications: 'front/shop\n# shared/payments' })

  expect(await hostOf('http://shop.front', RUNNING)).toBe('shop.front.svc.cluster.local')
  await expect(hostOf('http://shop', RUNNING)).rejects.toThrow(
    'not name the application shared/shop',
  )
  await expect(hostOf('http://payments', RUNNING)).rejects.toThrow('does not name')
  expect(await hostOf('http://payments', { ...RUNNING, isLab: true })).toContain('payments.shared')
})

test.for(['*', '// shared/payments'])(
  '"%s" in the consent allows nothing',
  async (applications) => {
    await consent({ applications })

    await expect(hostOf('http://payments', RUNNING)).rejects.toThrow('is not NAMESPACE/SERVICE')
  },
)

test('writes to a running application need a way to remove them', async () => {
  await consent({ applications: 'shared/shop' })
  const write = 'PUT /{run}/{set}/{id}'

  await expect(hostOf('http://shop', RUNNING, { write })).rejects.toThrow('test data would stay')
  expect(await hostOf('http://shop', RUNNING, { write, remove: 'DELETE /{run}' })).toContain('shop')
})
