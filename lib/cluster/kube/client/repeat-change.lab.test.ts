import { setTimeout as delay } from 'node:timers/promises'
import { HttpMethod } from '@kubernetes/client-node'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { cordon, isMarked } from '../cordon.ts'
import type { TestApiServer } from '../testing/api-server.ts'
import { borrowApiServer } from '../testing/borrow-api-server.ts'
import { refusalOf, statusOf } from './cluster.ts'

let api: TestApiServer
beforeAll(async () => void (api = await borrowApiServer()))
afterAll(() => api[Symbol.asyncDispose]())
afterEach(() => void vi.restoreAllMocks())

/** The API server gets the next call with this method, but its answer is lost. */
function loseAnswerTo(method: keyof typeof HttpMethod): void {
  vi.restoreAllMocks()
  const { connections } = api.cluster.kubeconfig
  const send = connections.send.bind(connections)
  let isLost = false
  vi.spyOn(connections, 'send').mockImplementation(async (request, timeoutMs) => {
    const response = await send(request, timeoutMs)
    if (isLost || request.getHttpMethod() !== HttpMethod[method]) return response
    isLost = true
    await response.body.text()
    throw Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' })
  })
}

const namespace = 'default'
const create = (name: string, run?: string) =>
  api.cluster.core.createNamespacedConfigMap({
    namespace,
    body: { metadata: { name, labels: run ? { run } : {} } },
  })
const errorOf = (call: Promise<unknown>) => call.catch((error: unknown) => error)

test('a creation whose answer is lost returns the object that it made', async () => {
  loseAnswerTo('POST')
  const { metadata } = await create('made', 'ours')
  const found = await api.cluster.core.readNamespacedConfigMap({ namespace, name: 'made' })
  expect(metadata?.uid).toBe(found.metadata?.uid)

  loseAnswerTo('POST')
  const other = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'made' } }
  expect((await api.cluster.objects.create(other)).metadata).toHaveProperty('uid')
})

test("somebody else's object of that name is not taken for ours", async () => {
  await create('labelled', 'theirs')
  await create('older')
  loseAnswerTo('POST')
  expect(refusalOf(await errorOf(create('labelled', 'ours')))).toBe(409)

  await delay(4000)
  loseAnswerTo('POST')
  expect(refusalOf(await errorOf(create('older')))).toBe(409)
})

test('a deletion whose answer is lost succeeds', async () => {
  await create('deleted')
  loseAnswerTo('DELETE')
  const place = { namespace, name: 'deleted' }
  await api.cluster.core.deleteNamespacedConfigMap(place)
  expect(statusOf(await errorOf(api.cluster.core.readNamespacedConfigMap(place)))).toBe(404)
})

test('a conflict with the first try is no refusal, so the undo stays', async () => {
  const { metadata } = await create('replaced')
  const body = { metadata: metadata!, data: { a: 'b' } }
  loseAnswerTo('PUT')
  const error = await errorOf(
    api.cluster.core.replaceNamespacedConfigMap({ namespace, name: 'replaced', body }),
  )
  expect([statusOf(error), refusalOf(error)]).toEqual([409, undefined])
})

test('a cordon whose answer is lost has its mark', async () => {
  await api.addNode('node-a')
  loseAnswerTo('PATCH')
  await cordon(api.cluster, 'node-a', 'mark')
  expect(isMarked(await api.cluster.core.readNode({ name: 'node-a' }))).toBe(true)
})
