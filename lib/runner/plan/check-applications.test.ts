import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkOwnApplications } from './check-applications.ts'

const SERVICE = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'shop' },
  spec: { selector: { app: 'shop' }, ports: [{ port: 8080 }] },
}

async function check(url: string): Promise<void> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-application-'))
  const orders = join(folder.path, 'shop.yaml')
  await writeFile(orders, JSON.stringify(SERVICE))
  const access = { orders: { application: { url, read: 'GET /' } } }
  await checkOwnApplications([{ id: 'orders/each-zone/outage-1' }], {
    access,
    manifests: { orders },
  })
}

test('a Service of the manifests may be called', async () => {
  await expect(check('http://shop:8080')).resolves.toBeUndefined()
})

test.for([
  ['http://shoop:8080', 'The manifests have no Service shoop'],
  ['http://shop', 'has no port 80, only 8080'],
  ['http://shop.prod:8080', 'names a namespace'],
] as const)('%s is refused before a lab boots', async ([url, text]) => {
  await expect(check(url)).rejects.toThrow(text)
})
