import { setTimeout as delay } from 'node:timers/promises'
import type { KubernetesObject } from '@kubernetes/client-node'
import { z } from 'zod'
import { BUDGETS } from '../../../base/std/budgets.ts'
import { type Cluster, refusalOf } from '../client/cluster.ts'
import type { List, ListCall } from '../client/lists.ts'
import { ObjectWatch } from './watch.ts'

/** The lists that grow with a cluster, by the methods that read them. */
const PATHS: Readonly<Record<string, string>> = {
  listPodForAllNamespaces: '/api/v1/pods',
  listNode: '/api/v1/nodes',
  listPersistentVolume: '/api/v1/persistentvolumes',
  listDeploymentForAllNamespaces: '/apis/apps/v1/deployments',
}

/** A shorter list is read again, which is quicker than the wait for a watch's bookmark. */
const MIN_OBJECTS = 200

const changeSchema = z.looseObject({
  metadata: z.looseObject({ name: z.string(), uid: z.string(), resourceVersion: z.string() }),
})
type Change = z.infer<typeof changeSchema>

/**
 * Downloads each large list once, and then follows its changes. Without the right to watch, or after
 * any doubt, it downloads the list again.
 */
export class WatchedLists implements AsyncDisposable {
  readonly #cluster: Cluster
  readonly #lists = new Map<string, WatchedList>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** A whole list. It has every change that the API server had accepted before this call. */
  async read(method: string, call: ListCall): Promise<List> {
    const path = PATHS[method]
    if (path === undefined) return call()
    const known = await this.#lists.get(path)?.catchUp(call)
    if (known) return known
    const list = await call()
    const version = list.metadata?.resourceVersion
    const old = this.#lists.get(path)
    this.#lists.delete(path)
    if (version !== undefined && list.items.length >= MIN_OBJECTS)
      this.#lists.set(path, new WatchedList(this.#cluster, path, list.items, version))
    await old?.stop()
    return list
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#lists.values()].map((list) => list.stop()))
  }
}

class WatchedList {
  readonly #cluster: Cluster
  readonly #watch: ObjectWatch<Change>
  /** By UID. An object that has changed gets its type only when somebody reads it. */
  readonly #objects = new Map<string | undefined, () => Promise<KubernetesObject>>()
  #stopped: Promise<void> | undefined

  constructor(cluster: Cluster, path: string, items: readonly KubernetesObject[], version: string) {
    this.#cluster = cluster
    for (const item of items) this.#objects.set(item.metadata?.uid, () => Promise.resolve(item))
    this.#watch = ObjectWatch.from(cluster, version, {
      path,
      parse: (object) => {
        const change = changeSchema.parse(object)
        delete change.metadata['managedFields']
        return change
      },
      onSighting: (sighting) => {
        if (sighting.kind === 'gap') void this.stop()
        else if (sighting.kind === 'gone') this.#objects.delete(sighting.object.metadata.uid)
        else this.#put(sighting.object)
      },
      onProblem: (_problem, error) => {
        if (refusalOf(error) !== undefined && refusalOf(error) !== 429) void this.stop()
      },
    })
  }

  /** The list, once the watch has reached the API server's present version. Undefined if it doesn't. */
  async catchUp(call: ListCall): Promise<List | undefined> {
    if (this.#stopped) return undefined
    const { metadata } = await call({ limit: 1 })
    const endMs = performance.now() + BUDGETS.watchCatchUp
    while (!this.#stopped && performance.now() < endMs) {
      if (isAtLeast(this.#watch.version, metadata?.resourceVersion))
        return { items: await Promise.all([...this.#objects.values()].map((typed) => typed())) }
      await delay(50)
    }
    return undefined
  }

  stop(): Promise<void> {
    this.#objects.clear()
    this.#stopped ??= this.#watch[Symbol.asyncDispose]().catch(() => undefined)
    return this.#stopped
  }

  #put(change: Change): void {
    let typed: Promise<KubernetesObject> | undefined
    this.#objects.set(change.metadata.uid, () => (typed ??= this.#cluster.objects.typed(change)))
  }
}

/** The versions of one kind are growing numbers. Anything else proves nothing. */
function isAtLeast(version = '', wanted = ''): boolean {
  return /^\d+$/.test(version) && /^\d+$/.test(wanted) && BigInt(version) >= BigInt(wanted)
}
