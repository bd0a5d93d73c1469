import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PatchStrategy, setHeaderOptions } from '@kubernetes/client-node'
import { parseAllDocuments } from 'yaml'
import type { Cluster } from '../../../lib/cluster/kube/client/cluster.ts'
import { changeTaints } from '../../../lib/cluster/kube/node-state.ts'
import { UNREACHABLE_TAINT } from '../../../lib/cluster/kube/node-taints.ts'
import {
  kubeconfigFor,
  RUNNER_TOKEN,
  startTestApiServer,
  type TestApiServer,
} from '../../../lib/cluster/kube/testing/api-server.ts'
import { until } from '../../../lib/base/std/poll.ts'
import { type Counted, type Kubelets, startCountingProxy } from './counting-proxy.ts'
import { largeCluster, type Size } from './objects.ts'

export interface LargeCluster extends AsyncDisposable {
  readonly api: TestApiServer
  /** The way to the cluster through the proxy, as a member of the group `zonefall`. */
  readonly runner: { readonly kubeconfig: string; readonly context: string }
  /** The same way, with all rights. */
  readonly admin: LargeCluster['runner']
  /** Those that went through the proxy. */
  readonly requests: Counted[]
  /** Applies the roles in this YAML. */
  grant(roles: string): Promise<void>
}

/** They would delete or replace the made-up pods. */
const CONTROLLERS_OFF = [
  'garbage-collector',
  'statefulset',
  'taint-eviction',
  'persistentvolumeclaim-protection',
].map((name) => `-${name}-controller`)
const MERGE = setHeaderOptions('Content-Type', PatchStrategy.MergePatch)
const OBJECTS_IN_TRANSACTION = 100

/**
 * A real API server with many nodes and pods, behind a proxy that counts. The objects go straight
 * into etcd, which is far quicker than through the API.
 *
 * @param noticeMs the time after which a frozen node is NotReady
 */
export async function startLargeCluster(size: Size, noticeMs = 0): Promise<LargeCluster> {
  await using stack = new AsyncDisposableStack()
  const api = stack.use(await startTestApiServer(undefined, undefined, CONTROLLERS_OFF))
  const puts = largeCluster(size).map(({ key, object }) => ({
    requestPut: { key: btoa(`/registry/${key}`), value: btoa(JSON.stringify(object)) },
  }))
  while (puts.length > 0) {
    const body = JSON.stringify({ success: puts.splice(0, OBJECTS_IN_TRANSACTION) })
    const answer = await fetch(`${api.etcdUrl}/v3/kv/txn`, { method: 'POST', body })
    const said = await answer.text()
    if (!answer.ok) throw new Error(`etcd refused the objects: ${said}`)
  }
  // This waits for the API server's cache. It is asked again while that is behind.
  await until({ what: "the API server's cache", budget: 'podReady' }, async () => {
    const { items } = await api.cluster.core.listPodForAllNamespaces({ limit: 1 })
    return items.length > 0 || 'no pod'
  })
  const proxy = stack.use(await startCountingProxy(api, kubeletsOf(api.cluster, noticeMs)))
  const runner = { kubeconfig: join(api.kubeconfig, '../runner'), context: 'runner' }
  await writeFile(runner.kubeconfig, kubeconfigFor(proxy.url, runner.context, RUNNER_TOKEN))
  const admin = { kubeconfig: join(api.kubeconfig, '../admin'), context: 'admin' }
  await writeFile(admin.kubeconfig, kubeconfigFor(proxy.url, admin.context))
  const held = stack.move()
  return {
    api,
    runner,
    admin,
    requests: proxy.requests,
    grant: async (roles) => {
      for (const document of parseAllDocuments(roles))
        await api.cluster.objects.apply(document.toJS())
    },
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  }
}

/** They start a run's pods, answer `df`, and fall silent while a pod freezes them. */
function kubeletsOf(cluster: Cluster, noticeMs: number): Kubelets {
  const { core, coordination } = cluster
  const nodesByPod = new Map<string, string>()
  const setReady = async (name: string, isReady: boolean): Promise<void> => {
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'Unknown' }]
    await core.patchNodeStatus({ name, body: { status: { conditions } } }, MERGE)
    await changeTaints(cluster, name, () =>
      isReady ? [] : [{ key: UNREACHABLE_TAINT, effect: 'NoSchedule' }],
    )
  }
  const startPods = async (namespace: string): Promise<void> => {
    for (const { metadata, spec } of (await core.listNamespacedPod({ namespace })).items) {
      const name = metadata?.name ?? ''
      if (nodesByPod.has(name)) continue
      nodesByPod.set(name, spec?.nodeName ?? '')
      const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
      await core.patchNamespacedPodStatus({ namespace, name, body: { status } }, MERGE)
    }
  }
  const endPod = async (name: string): Promise<void> => {
    const node = nodesByPod.get(name)
    if (node === undefined) return
    await setReady(node, true)
    const body = { spec: { renewTime: new Date().toISOString().replace('Z', '000Z') } }
    await coordination.patchNamespacedLease(
      { namespace: 'kube-node-lease', name: node, body },
      MERGE,
    )
  }
  const podIn = ({ pathname }: URL): string[] =>
    /\/namespaces\/([^/]+)\/pods\/?([^/]*)/.exec(pathname)?.slice(1) ?? []
  return {
    seen: ({ method, url }) => {
      const [namespace, name = ''] = podIn(url)
      if (namespace === undefined) return
      if (method === 'POST') startPods(namespace).catch(console.error)
      if (method === 'DELETE') endPod(name).catch(console.error)
    },
    exec: (url) => {
      const node = nodesByPod.get(podIn(url)[1] ?? '')
      if (node === undefined) return '/dev/nvme1n1 104857600 10485760 94371840 10% /data\n'
      setTimeout(() => void setReady(node, false).catch(console.error), noticeMs)
      return ''
    },
  }
}
