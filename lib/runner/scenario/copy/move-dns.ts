import type { V1Node } from '@kubernetes/client-node'
import type { PlacedWorkload } from '../../../base/model/copy.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { until } from '../../../base/std/poll.ts'
import { changeFields, markField } from '../../../cluster/kube/patched-object.ts'
import { isPodReady } from '../../../cluster/kube/pod-state.ts'
import { zoneOfNode } from '../../../cluster/kube/volume-affinity.ts'
import { applyObjects } from '../../../cluster/manifests/apply.ts'
import type { Run } from '../../run/run.ts'

export const DNS_NAMESPACE = 'kube-system'
const LAB_DNS = { namespace: DNS_NAMESPACE, name: 'coredns' }
const DNS_PODS = { namespace: DNS_NAMESPACE, labelSelector: 'k8s-app=kube-dns' }

/** The DNS that a copy needs; undefined if the lab's own is in these zones, or they are unknown. */
export async function wantedDns(
  { cluster }: Run,
  zones: readonly string[],
  nodes: readonly V1Node[],
): Promise<PlacedWorkload | undefined> {
  const { items } = await cluster.core.listNamespacedPod(DNS_PODS)
  const present = items.map(
    ({ spec }) =>
      zoneOfNode(nodes.find(({ metadata }) => metadata?.name === spec?.nodeName) ?? {}) ?? '',
  )
  if (zones.length === 0 || present.toSorted().join() === zones.toSorted().join()) return undefined
  return { kind: 'Deployment', name: 'coredns-of-copy', pods: zones.map((zone) => ({ zone })) }
}

/** Replaces the lab's DNS by a second Deployment, so that the undo leaves no pod in the original's zones. */
export async function replaceDns(
  { cluster, journal, id }: Run,
  { name, pods }: PlacedWorkload,
  scenario: string,
): Promise<void> {
  const about = { scope: 'file', scenario } as const
  const { metadata, spec } = await cluster.apps.readNamespacedDeployment(LAB_DNS)
  const labels = { ...spec?.template.metadata?.labels, 'zonefall.io/dns-of': id }
  const object = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels: { [RUN_LABEL]: id } },
    spec: {
      replicas: pods.length,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: spec?.template.spec },
    },
  }
  await applyObjects(cluster, journal, [{ object, origin: 'zonefall' }], {
    namespace: DNS_NAMESPACE,
    ...about,
  })
  const path = ['spec', 'replicas']
  const before = spec?.replicas ?? 1
  const undo = {
    kind: 'restore-fields',
    objectKind: 'Deployment',
    ...LAB_DNS,
    uid: metadata?.uid ?? '',
    mark: id,
    fields: [{ path, before, after: 0 }],
    readyBefore: before,
  } as const
  await journal.change({ ...about, action: `scale ${LAB_DNS.name} to 0`, undo }, () =>
    changeFields(cluster, { kind: 'Deployment', ...LAB_DNS }, () => [
      { path, value: 0 },
      markField(id),
    ]),
  )
  await until(
    { what: "DNS in the original's zones", budget: 'podReady', intervalMs: 1000 },
    async () => {
      const { items } = await cluster.core.listNamespacedPod(DNS_PODS)
      const ready = items.filter((pod) => pod.metadata?.name?.startsWith(name) && isPodReady(pod))
      return (
        (ready.length === pods.length && items.length === pods.length) ||
        `${ready.length} of ${items.length} pods are new and ready`
      )
    },
  )
}
