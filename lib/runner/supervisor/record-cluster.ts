import { explainApiError } from '../../cluster/kube/client/cluster.ts'
import { type HubOptions, WatchHub } from '../../cluster/kube/watch/hub.ts'
import { recordTransitions } from '../../cluster/kube/watch/record.ts'
import { fileStem } from '../project/collect.ts'
import { existingNamespaces } from '../../discovery/existing/existing-pods.ts'
import type { Run } from '../run/run.ts'

/**
 * Records in the run's timeline what happens to its nodes, pods and volumes, until disposed of.
 * Only the supervisor does this, because it outlives every worker, and two recorders would write
 * everything twice. Events in a file's own namespace, or of a volume that is claimed there, belong
 * to that file. If the cluster can't be watched, the timeline says so, and the run continues.
 */
export async function recordCluster(
  { cluster, target, timeline, stages, options: { existing } }: Run,
  signal: AbortSignal,
): Promise<AsyncDisposable> {
  const own = new Map(
    stages
      .flatMap(({ files }) => files)
      .filter(({ namespace }) => namespace !== target.namespace)
      .map(({ namespace, file }) => [namespace, fileStem(file)]),
  )
  const recordings = new AsyncDisposableStack()
  try {
    const record = async (options: HubOptions): Promise<void> => {
      const hub = recordings.use(await WatchHub.start(cluster, { ...options, signal }))
      recordings.use(recordTransitions(hub, timeline, (namespace) => own.get(namespace)))
    }
    await record({ namespace: target.namespace })
    for (const namespace of own.keys()) {
      // Nodes and volumes have no namespace, so one hub sees all of them.
      await record({ namespace, kinds: ['pod', 'claim'] })
    }
    for (const namespace of existingNamespaces(existing)) {
      if (namespace !== target.namespace) await record({ namespace, kinds: ['pod', 'claim'] })
    }
  } catch (error) {
    if (!signal.aborted) {
      timeline.emit({
        kind: 'watch.problem',
        text: `the cluster can't be watched: ${explainApiError(error)}`,
      })
    }
  }
  return recordings
}
