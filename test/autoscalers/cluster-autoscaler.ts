import { setTimeout as delay } from 'node:timers/promises'
import type { V1Node, V1Pod } from '@kubernetes/client-node'
import type { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { expectedReasons } from '../../lib/cluster/scheduling/expected-reasons.ts'

const DELAY = 'cluster-autoscaler.kubernetes.io/pod-scale-up-delay'

/**
 * Plays the scale-up of Cluster Autoscaler. Each present node is the template of a group. A pod that
 * is unschedulable, and asks for no delay, gets a node of the first group whose template it fits.
 * Pods share a node that is on its way. Unlike the real program, it ignores volumes, and removes no node.
 */
export async function playClusterAutoscaler(
  cluster: Cluster,
  addNodeLike: (template: V1Node) => Promise<void>,
): Promise<AsyncDisposable> {
  const labels = { 'app.kubernetes.io/name': 'cluster-autoscaler' }
  const spec = { containers: [{ name: 'pause', image: 'registry.k8s.io/pause:3.10' }] }
  await cluster.apps.createNamespacedDeployment({
    namespace: 'kube-system',
    body: {
      metadata: { name: 'cluster-autoscaler', labels },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
  })
  const templates = (await cluster.core.listNode()).items.map((node) => asTemplate(node))
  const answered = new Set<string | undefined>()
  const over = new AbortController()
  const coming: { template: V1Node; pods: V1Pod[]; untilMs: number }[] = []
  const scan = async (): Promise<void> => {
    while (await delay(500, true, { signal: over.signal }).catch(() => false)) {
      const { items } = await cluster.core.listPodForAllNamespaces({
        fieldSelector: 'spec.nodeName=',
      })
      for (const pod of items.filter((one) => wantsNode(one) && !answered.has(one.metadata?.uid))) {
        answered.add(pod.metadata?.uid)
        const shared = coming.find(
          ({ template, pods, untilMs }) =>
            (performance.now() < untilMs || items.some((one) => isSame(one, pods[0]))) &&
            takes(template, pods, pod),
        )
        const template = shared?.template ?? templates.find((one) => takes(one, [], pod))
        await answer(cluster, pod, template !== undefined)
        shared?.pods.push(pod)
        if (shared || !template) continue
        coming.push({ template, pods: [pod], untilMs: performance.now() + 1000 })
        await addNodeLike(template)
      }
    }
  }
  const scanning = scan()
  return {
    async [Symbol.asyncDispose]() {
      over.abort()
      await scanning
    },
  }
}

function isSame(one: V1Pod, other: V1Pod | undefined): boolean {
  return one.metadata?.uid === other?.metadata?.uid
}

function takes(node: V1Node, others: readonly V1Pod[], pod: V1Pod): boolean {
  const status = { nominatedNodeName: node.metadata?.name ?? '' }
  const pods = others.map((one) => Object.assign({}, one, { status }))
  return expectedReasons({ pod, nodes: [node], pods, volumes: [] })[0]?.admissible.length === 0
}

function asTemplate({ metadata, status = {}, spec = {} }: V1Node): V1Node {
  const name = `template-of-${metadata?.name}`
  return {
    metadata: { name, labels: { ...metadata?.labels, 'kubernetes.io/hostname': name } },
    spec,
    status,
  }
}

function wantsNode({ metadata, status }: V1Pod): boolean {
  return (
    metadata?.annotations?.[DELAY] === undefined &&
    (status?.conditions ?? []).some(({ reason }) => reason === 'Unschedulable')
  )
}

async function answer({ core }: Cluster, { metadata }: V1Pod, fits: boolean): Promise<void> {
  const { name = '', namespace = '' } = metadata ?? {}
  await core.createNamespacedEvent({
    namespace,
    body: {
      metadata: { generateName: `${name}-` },
      involvedObject: { kind: 'Pod', name, namespace },
      source: { component: 'cluster-autoscaler' },
      reason: fits ? 'TriggeredScaleUp' : 'NotTriggerScaleUp',
      message: fits ? 'a group grows' : 'no group fits',
    },
  })
}
