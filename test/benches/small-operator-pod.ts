/**
 * The small operator as the program of a pod. It watches only its own namespace, and points a
 * Service at Patroni's leader, so clients reach no new primary without it.
 */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { KubernetesObject } from '@kubernetes/client-node'

const account = (file: string): string =>
  readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${file}`, 'utf8')
const templates: KubernetesObject[] = JSON.parse(readFileSync('/program/objects.json', 'utf8'))
const done = new Set<string>()

/** Reads, or with a body applies. */
async function call(
  apiVersion: string,
  path: string,
  body?: object,
): Promise<KubernetesObject & { items?: KubernetesObject[] }> {
  const api = `https://${process.env['KUBERNETES_SERVICE_HOST']}/${apiVersion === 'v1' ? 'api' : 'apis'}`
  const response = await fetch(
    `${api}/${apiVersion}/namespaces/${account('namespace')}/${path}?fieldManager=small`,
    {
      headers: {
        authorization: `Bearer ${account('token')}`,
        'content-type': 'application/apply-patch+yaml',
      },
      signal: AbortSignal.timeout(5000),
      ...(body && { method: 'PATCH', body: JSON.stringify(body) }),
    },
  )
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`)
  return JSON.parse(await response.text())
}

async function reconcile({
  apiVersion,
  kind,
  metadata: { name, uid = '' } = {},
}: KubernetesObject): Promise<void> {
  const ownerReferences = [{ apiVersion, kind, name, uid, controller: true }]
  for (const one of done.has(uid) ? [] : templates)
    await call(one.apiVersion ?? '', `${one.kind?.toLowerCase()}s/${one.metadata?.name}`, one)
  done.add(uid)
  const leader = (await call('v1', 'endpoints/patroni')).metadata?.annotations?.['leader']
  if (!leader) return
  await call('v1', 'services/patroni-primary', {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'patroni-primary', ownerReferences },
    spec: { selector: { 'statefulset.kubernetes.io/pod-name': leader }, ports: [{ port: 5432 }] },
  })
}

for (;;) {
  try {
    const { items = [] } = await call('example.com/v1', 'smallpostgreses')
    for (const one of items) await reconcile(one)
  } catch (error) {
    console.error(String(error))
  }
  await sleep(2000)
}
