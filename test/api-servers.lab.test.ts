import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { borrowApiServer } from '../lib/cluster/kube/testing/borrow-api-server.ts'

test('a borrowed server has nothing of the test before', async () => {
  for (const changesDefault of [false, true, false]) {
    // The last server must be back before the next is asked for.
    await delay(100)
    await using api = await borrowApiServer(['a'])
    const { core } = api.cluster
    const { items } = await core.listNamespace({ labelSelector: 'used' })
    expect(items).toEqual([])
    const metadata = { name: 'held', labels: { used: 'yes' }, finalizers: ['example.com/stays'] }
    await core.createNamespace({ body: { metadata } })
    const body = [{ op: 'add', path: '/metadata/labels/used', value: 'yes' }]
    if (changesDefault) await core.patchNamespace({ name: 'default', body })
  }
})
