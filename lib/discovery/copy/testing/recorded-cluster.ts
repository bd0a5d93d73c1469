import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Listed, ListingClient } from '../../../cluster/kube/client/listing-client.ts'
import { kubeconfigFor } from '../../../cluster/kube/testing/api-server.ts'
import { SOURCE_TYPES } from '../read-source.ts'

const PAGE_SIZE = 5

/**
 * Recorded on a lab. Its namespace shop has manifests/patroni-sync, manifests/postgresql-sync with a
 * Pooler, and manifests/etcd with a soft spread and two members in us-east-1b.
 */
export function recordedObjects(): Listed[] {
  const lines = readFileSync(new URL('shop.ndjson', import.meta.url), 'utf8')
    .trim()
    .split('\n')
  return lines.map((line): Listed => JSON.parse(line))
}

export interface ServedCluster extends AsyncDisposable {
  /** Its context is `prod`. */
  readonly kubeconfig: string
  readonly client: ListingClient
  /** `GET /api/v1/nodes` */
  readonly requests: readonly string[]
}

/** Serves lists of these objects on loopback, in small pages. */
export async function serveObjects(
  objects: readonly Listed[],
  forbidden: readonly string[] = [],
): Promise<ServedCluster> {
  const requests: string[] = []
  const server = createServer((request, response) => {
    const url = new URL(request.url ?? '', 'http://localhost')
    requests.push(`${request.method} ${url.pathname}`)
    const isForbidden = forbidden.some((plural) => url.pathname.endsWith(`/${plural}`))
    const body = isForbidden ? undefined : answer(url, objects)
    response.writeHead(body ? 200 : isForbidden ? 403 : 404).end(JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = server.address()
  const folder = await mkdtemp(join(tmpdir(), 'zonefall-source-'))
  const kubeconfig = join(folder, 'kubeconfig')
  await writeFile(
    kubeconfig,
    kubeconfigFor(`http://127.0.0.1:${typeof address === 'object' ? address?.port : 0}`, 'prod'),
  )
  return {
    kubeconfig,
    requests,
    client: await ListingClient.connect({ kubeconfig, context: 'prod' }),
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections()
      await rm(folder, { recursive: true })
    },
  }
}

function answer({ pathname, searchParams }: URL, objects: readonly Listed[]): object | undefined {
  if (pathname === '/version') return { gitVersion: 'v1.36.3' }
  const [, group, version, namespace, plural] =
    /^\/api(?:s\/([^/]+))?(?:\/([^/]+))?(?:\/namespaces\/([^/]+))?(?:\/([^/]+))?$/.exec(pathname) ??
    []
  const own = objects.filter(({ apiVersion }) => apiVersion?.startsWith(group ?? 'v1'))
  if (version === undefined)
    return own[0] && { preferredVersion: { groupVersion: own[0].apiVersion }, versions: [] }
  if (plural === undefined)
    return {
      resources: own.map((one) => ({
        name: pluralOf(one),
        kind: one.kind,
        namespaced: true,
        verbs: ['list'],
      })),
    }
  const [key, value] = searchParams.get('labelSelector')?.split('=') ?? []
  const all = own
    .filter(
      (one) => pluralOf(one) === plural && [undefined, one.metadata.namespace].includes(namespace),
    )
    .filter(({ metadata }) => key === undefined || metadata.labels?.[key] === value)
  const end = Number(searchParams.get('continue')) + PAGE_SIZE
  return {
    items: all.slice(end - PAGE_SIZE, end),
    metadata: end < all.length ? { continue: String(end) } : {},
  }
}

function pluralOf({ kind = '' }: Listed): string {
  return SOURCE_TYPES.find((type) => type.kind === kind)?.plural ?? `${kind.toLowerCase()}s`
}
