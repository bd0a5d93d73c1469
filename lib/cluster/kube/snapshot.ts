import type { Cluster } from './client/cluster.ts'
import { type List, type ListCall, withLists } from './client/lists.ts'
import type { WatchedLists } from './watch/watched-lists.ts'

/**
 * A cluster that reads each list only once, when it is first asked for. So the checks that get it
 * share one view, and must not change its objects. Never use it in a wait, or after one.
 */
export interface ClusterSnapshot extends Cluster {
  /** The time since its first list arrived; 0 if it has none. */
  ageMs(): number
  /** The number of objects that it has downloaded. */
  downloaded(): number
}

/** @param watched saves the download of the large lists that an earlier snapshot has read */
export function snapshotOf(cluster: Cluster, watched?: WatchedLists): ClusterSnapshot {
  const lists = new Map<string, Promise<List>>()
  let readAtMs: number | undefined
  let downloaded = 0
  const read = async (call: ListCall, method: string, query: Query): Promise<List> => {
    const counted: ListCall = async (given) => {
      const list = await call(given)
      downloaded += list.items.length
      return list
    }
    const list = await (watched && !query ? watched.read(method, counted) : counted(query))
    readAtMs ??= performance.now()
    return list
  }
  const once =
    (call: ListCall, method: string): ListCall =>
    (query) => {
      const key = JSON.stringify([method, query])
      const list = lists.get(key) ?? read(call, method, query)
      lists.set(key, list)
      return list
    }
  return {
    // oxlint-disable-next-line typescript/no-misused-spread -- A cluster has fields, and no methods.
    ...cluster,
    core: withLists(cluster.core, once),
    apps: withLists(cluster.apps, once),
    storage: withLists(cluster.storage, once),
    ageMs: () => (readAtMs === undefined ? 0 : performance.now() - readAtMs),
    downloaded: () => downloaded,
  }
}

type Query = Parameters<ListCall>[0]
