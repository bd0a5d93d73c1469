// oxlint-disable typescript/no-misused-spread -- Kubernetes' objects are plain data here
import { writeFile } from 'node:fs/promises'
import { type V1Node, type V1Pod, Watch } from '@kubernetes/client-node'
import {
  kubeconfigFor,
  RUNNER_TOKEN,
  startTestApiServer,
  type TestApiServer,
} from '../../lib/cluster/kube/testing/api-server.ts'
import { ZONE_LABEL } from '../../lib/cluster/kube/volume-affinity.ts'
import { mapObjects } from '../../lib/cluster/manifests/transform/map-objects.ts'
import { startScheduler } from '../../lib/cluster/scheduling/testing/scheduler.ts'
import { NAMESPACES } from './eks-nodes.ts'
import type { Labels } from './workloads.ts'

/** The API server gives this taint to a new node, and no kubelet takes it away here. */
const NOT_READY = { key: 'node.kubernetes.io/not-ready', operator: 'Exists' }

type Decisions = Map<string, (pod: V1Pod) => void>

/** One API server and one kube-scheduler, which serve many sets of nodes at once. */
export interface RealScheduler extends AsyncDisposable {
  nodeSet(nodes: readonly V1Node[]): Promise<NodeSet>
}

export async function startRealScheduler(): Promise<RealScheduler> {
  await using stack = new AsyncDisposableStack()
  // Go's programs inherit this. They then need more memory, and less of the processor.
  process.env['GOGC'] ??= '400'
  const api = stack.use(await startTestApiServer())
  for (const [name, labels] of Object.entries(NAMESPACES))
    await api.cluster.core.createNamespace({ body: { metadata: { name, labels } } })
  stack.use(await startScheduler(await withoutEvents(api)))
  const decisions: Decisions = new Map()
  let isWatching = true
  let connection: AbortController | undefined
  const watch = async (): Promise<void> => {
    connection = await new Watch(api.cluster.kubeconfig).watch(
      '/api/v1/pods',
      {},
      (_type, pod: V1Pod) => decisions.get(pod.metadata?.name ?? '')?.(pod),
      // A new watch begins with all pods, so no decision is missed.
      () => void (isWatching && watch()),
    )
  }
  await watch()
  stack.defer(() => {
    isWatching = false
    connection?.abort()
  })
  const started = stack.move()
  let sets = 0
  return {
    async nodeSet(nodes) {
      const set = new NodeSet(api, decisions, `set-${sets++}`)
      await set.add(nodes)
      return set
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  }
}

/** A kubeconfig with the scheduler's rights, except that to write events, which would only cost time. */
async function withoutEvents({ cluster, kubeconfig, context }: TestApiServer): Promise<string> {
  const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'no-events' } }
  const rules = [
    { apiGroups: ['*'], resources: ['*'], verbs: ['get', 'list', 'watch'] },
    { apiGroups: [''], resources: ['pods/binding', 'pods/status'], verbs: ['*'] },
  ]
  const roleRef = { kind: 'ClusterRole', name: 'no-events' }
  const subjects = [{ kind: 'User', name: 'runner' }]
  await cluster.objects.create({ ...rbac, kind: 'ClusterRole', rules })
  await cluster.objects.create({ ...rbac, kind: 'ClusterRoleBinding', roleRef, subjects })
  const server = cluster.kubeconfig.getCurrentCluster()?.server ?? ''
  await writeFile(`${kubeconfig}-scheduler`, kubeconfigFor(server, context, RUNNER_TOKEN))
  return `${kubeconfig}-scheduler`
}

/**
 * Nodes that are a cluster of their own to the scheduler. The keys of their labels get a prefix, in
 * the nodes and in the pods. The scheduler gives no meaning to a key, and leaves out the nodes that lack it.
 */
export class NodeSet {
  readonly #api: TestApiServer
  readonly #decisions: Decisions
  readonly #name: string
  readonly #nodes = new Map<string, V1Node>()
  readonly #namespaces = new Set<string>()
  readonly #claims = new Set<string>()
  #made = 0

  constructor(api: TestApiServer, decisions: Decisions, name: string) {
    this.#api = api
    this.#decisions = decisions
    this.#name = name
  }

  /** Returns when the scheduler knows these nodes. */
  async add(nodes: readonly V1Node[]): Promise<void> {
    const { core } = this.#api.cluster
    for (const node of nodes) {
      const name = `${this.#name}-${this.#nodes.size}`
      this.#nodes.set(name, node)
      const labels = { ...this.#prefixed(node.metadata?.labels), set: this.#name }
      await core.createNode({ body: { ...node, metadata: { name, labels } } })
    }
    // The scheduler learns of nodes in their order. This last one is in no zone, so no pod's rule closes it.
    const name = `${this.#name}-last-${this.#made++}-node`
    const status = { allocatable: { pods: '1' } }
    await core.createNode({ body: { metadata: { name, labels: { name } }, status } })
    const containers = [{ name: 'main', image: 'none' }]
    const spec = { containers, nodeSelector: { name }, tolerations: [{ operator: 'Exists' }] }
    await this.#remove(await this.#create({ metadata: { namespace: 'default' }, spec }, isBound))
    await this.#erase(`minions/${name}`)
  }

  /** The node that the scheduler gives to a pod. If it finds none, the pod is deleted. */
  async place(pod: V1Pod): Promise<V1Node | undefined> {
    const made = await this.#create(this.#confined(pod), (one) => isBound(one) || isRefused(one))
    if (isBound(made)) this.#namespaces.add(made.metadata?.namespace ?? '')
    else await this.#remove(made)
    return this.#nodes.get(made.spec?.nodeName ?? '')
  }

  /** Gives a pod a claim whose volume is in this zone. The scheduler lets any number of pods share it. */
  async withVolumeIn(zone: string, pod: V1Pod): Promise<V1Pod> {
    const { namespace = '' } = pod.metadata ?? {}
    const name = `${this.#name}-${namespace}-${zone}`
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: name } }]
    const containers = [{ name: 'main', image: 'none' }]
    if (!this.#claims.has(name)) {
      await this.#bindClaim({ namespace, name }, zone)
      // The scheduler must know the claim and its volume before its refusals mean anything.
      const probe = this.#confined({ metadata: { namespace }, spec: { containers, volumes } })
      await this.#remove(await this.#create(probe, isBound))
      this.#claims.add(name)
    }
    return { ...pod, spec: { containers, ...pod.spec, volumes } }
  }

  async #bindClaim(metadata: { namespace: string; name: string }, zone: string): Promise<void> {
    const { core } = this.#api.cluster
    const { namespace, name } = metadata
    const [accessModes, size] = [['ReadWriteOnce'], { storage: '1Gi' }]
    const inZone = { key: `${this.#name}.${ZONE_LABEL}`, operator: 'In', values: [zone] }
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [inZone] }] } }
    const volume = {
      accessModes,
      capacity: size,
      claimRef: metadata,
      local: { path: '/data' },
      nodeAffinity,
    }
    await core.createPersistentVolume({ body: { metadata: { name }, spec: volume } })
    const annotations = { 'pv.kubernetes.io/bind-completed': 'yes' }
    const spec = { accessModes, resources: { requests: size }, volumeName: name }
    await core.createNamespacedPersistentVolumeClaim({
      namespace,
      body: { metadata: { name, annotations }, spec },
    })
  }

  async removePods(): Promise<void> {
    for (const namespace of this.#namespaces) await this.#erase(`pods/${namespace}/${this.#name}-`)
    this.#namespaces.clear()
  }

  async removeNodes(): Promise<void> {
    await this.#erase(`minions/${this.#name}-`)
  }

  async #create(pod: V1Pod, isDecided: (pod: V1Pod) => boolean): Promise<V1Pod> {
    const name = `${this.#name}-${this.#made++}-pod`
    const { promise, resolve } = Promise.withResolvers<V1Pod>()
    this.#decisions.set(name, (one) => isDecided(one) && resolve(one))
    const metadata = { ...pod.metadata, name }
    await this.#api.cluster.objects.create({ ...pod, apiVersion: 'v1', kind: 'Pod', metadata })
    return promise.finally(() => this.#decisions.delete(name))
  }

  async #remove({ metadata }: V1Pod): Promise<void> {
    await this.#erase(`pods/${metadata?.namespace}/${metadata?.name}`)
  }

  /** Deletes all objects whose keys begin so. One call to etcd is much cheaper than a deletion for each. */
  async #erase(prefix: string): Promise<void> {
    const key = Buffer.from(`/registry/${prefix}`)
    const end = Buffer.concat([key, Buffer.of(0xff)])
    const body = JSON.stringify({ key: key.toString('base64'), range_end: end.toString('base64') })
    const answer = await fetch(`${this.#api.etcdUrl}/v3/kv/deleterange`, { method: 'POST', body })
    const text = await answer.text()
    if (!('deleted' in JSON.parse(text))) throw new Error(`etcd has deleted no ${prefix}: ${text}`)
  }

  #confined({ metadata = {}, spec = { containers: [] } }: V1Pod): V1Pod {
    const nodeAffinity = mapObjects(spec.affinity?.nodeAffinity ?? {}, (item) =>
      this.#rekeyed(item, 'key'),
    )
    const rules = mapObjects(spec, (item) => this.#rekeyed(item, 'topologyKey'))
    return {
      metadata,
      spec: {
        ...rules,
        affinity: { ...rules.affinity, nodeAffinity },
        nodeSelector: { ...this.#prefixed(spec.nodeSelector), set: this.#name },
        tolerations: [...(spec.tolerations ?? []), NOT_READY],
      },
    }
  }

  #rekeyed(item: object, field: string): object {
    const key: unknown = Reflect.get(item, field)
    return typeof key === 'string' ? { ...item, [field]: `${this.#name}.${key}` } : item
  }

  #prefixed(labels: Labels = {}): Labels {
    return Object.fromEntries(
      Object.entries(labels).map(([key, value]) => [`${this.#name}.${key}`, value]),
    )
  }
}

function isBound({ spec }: V1Pod): boolean {
  return spec?.nodeName !== undefined
}

function isRefused({ status }: V1Pod): boolean {
  return status?.conditions?.some(({ reason }) => reason === 'Unschedulable') ?? false
}
