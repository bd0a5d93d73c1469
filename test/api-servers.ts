import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { randomLetters } from '../lib/base/std/ids.ts'
import { DEFAULT_VERSION } from '../lib/base/model/kubernetes-version.ts'
import { buildArtifact } from '../lib/traffic/driver/testing/build-artifact.ts'
import {
  findBinary,
  startTestApiServer,
  type TestApiServer,
} from '../lib/cluster/kube/testing/api-server.ts'
import { type Loan, POOL_VARIABLE } from '../lib/cluster/kube/testing/borrow-api-server.ts'

interface Pooled {
  readonly api: TestApiServer
  /** The revision of each key in etcd before the first loan. */
  readonly atStart: ReadonlyMap<string, string>
}

/** The API server itself writes these at any time. */
const OWN_KEYS =
  /^\/registry\/(masterleases|peerserverleases|flowschemas|prioritylevelconfigurations|servicecidrs|ranges)\/|\/kube-system\/(apiserver-|kube-apiserver-|extension-apiserver-)|\/default\/kubernetes$/
/** These change the server's behaviour for some time after they are gone. */
const EXTENSIONS = /^\/registry\/(apiextensions|apiregistration|validating|mutating)/
/** The time in which the server's caches and the controllers see a deletion. */
const SETTLE_MS = 300

const rangeSchema = z.object({
  kvs: z.array(z.object({ key: z.string(), mod_revision: z.string() })),
})

/** vitest's global setup. Each connection to its socket has an API server to itself, until it closes. */
export async function setup(): Promise<() => Promise<void>> {
  // `npm test` leaves only a downloaded Kubernetes, and these tests use the compiled one.
  await findBinary('kube-apiserver').catch(async () => {
    for (const name of [`kubernetes-${DEFAULT_VERSION}`, 'node-rootfs']) await buildArtifact(name)
  })
  const stack = new AsyncDisposableStack()
  const free: Pooled[] = []
  const take = async (): Promise<Pooled> => {
    const used = free.shift()
    if (used && (await reset(used))) return used
    await used?.api[Symbol.asyncDispose]()
    const api = stack.use(await startTestApiServer())
    return { api, atStart: await revisionsOf(api) }
  }
  const lend = async (socket: Socket): Promise<void> => {
    const closed = new Promise((resolve) =>
      socket.on('error', resolve).on('close', resolve).resume(),
    )
    const pooled = await take()
    const { kubeconfig, context, authority, etcdUrl } = pooled.api
    socket.write(`${JSON.stringify({ kubeconfig, context, authority, etcdUrl } satisfies Loan)}\n`)
    await closed
    free.push(pooled)
  }
  const server = createServer((socket) => {
    lend(socket).catch((error: unknown) => {
      console.error(error)
      socket.end()
    })
  })
  const path = join(tmpdir(), `zonefall-api-${randomLetters(8)}.sock`)
  await once(server.listen(path), 'listening')
  process.env[POOL_VARIABLE] = path
  stack.defer(() => void server.close())
  return () => stack.disposeAsync()
}

/**
 * Deletes all new objects in etcd, where no finalizer holds them.
 *
 * @returns false if that would not make the server as good as new
 */
async function reset({ api, atStart }: Pooled): Promise<boolean> {
  // A controller may create a pod while its owner is being deleted.
  for (let round = 0; round < 5; round += 1) {
    const now = await revisionsOf(api)
    const added = [...now.keys()].filter((key) => !atStart.has(key))
    const isChanged = [...atStart].some(([key, revision]) => now.get(key) !== revision)
    if (isChanged || added.some((key) => EXTENSIONS.test(key))) return false
    if (added.length === 0) return true
    await Promise.all(added.map((key) => callEtcd(api, 'deleterange', { key: btoa(key) })))
    await delay(SETTLE_MS)
  }
  return false
}

async function revisionsOf(api: TestApiServer): Promise<Map<string, string>> {
  const all = { key: btoa('/registry/'), range_end: btoa('/registry0'), keys_only: true }
  const { kvs } = rangeSchema.parse(await callEtcd(api, 'range', all))
  const entries = kvs.map((one) => [atob(one.key), one.mod_revision] as const)
  return new Map(entries.filter(([key]) => !OWN_KEYS.test(key)))
}

async function callEtcd({ etcdUrl }: TestApiServer, call: string, body: object): Promise<unknown> {
  const answer = await fetch(`${etcdUrl}/v3/kv/${call}`, {
    method: 'POST',
    body: JSON.stringify(body),
  })
  return answer.json()
}
