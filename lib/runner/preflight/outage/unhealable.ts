/** Why a fault would take away something that its own undo needs. Each reason is the end of a sentence. */
import type { V1Pod } from '@kubernetes/client-node'
import { pathOf } from '../../../base/model/custom-fault.ts'
import { FREEZE_ROLE, ROLE_LABEL, RUN_LABEL } from '../../../base/model/run-label.ts'
import type { TargetDescription } from '../../../base/model/target.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { isPodOf } from '../../../cluster/kube/owned-pods.ts'
import { resourceOf } from '../../../cluster/kube/resource-of.ts'
import type { AnyFault } from '../../../faults/fault.ts'
import type { PatchedFact } from '../facts.ts'
import { ownAddresses, ownPlace } from '../judges/harness.ts'
import { runningDns } from '../judges/where-helpers-run.ts'
import { missingVerbs } from '../rights/missing-rights.ts'
import { OWN_EVICTIONS } from '../rights/needed-rights.ts'
import {
  type AdmissionRequest,
  type ClosedWebhook,
  isAskedAbout,
  readClosedWebhooks,
  runsOnlyOn,
} from './closed-webhooks.ts'
import type { OutageFacts } from './outage-facts.ts'
import { declarationOf } from '../../../base/model/built-in-faults.ts'

interface Loss extends Pick<OutageFacts, 'nodes' | 'pods'> {
  readonly fault: Pick<AnyFault, 'calls' | 'name'>
  /** The nodes that the fault takes away. */
  readonly lost: readonly string[]
  readonly target: Pick<TargetDescription, 'kind' | 'namespace' | 'ownPods'>
  readonly runId: string
}

/** @param own the addresses of this machine */
export async function whyUnhealable(
  cluster: Cluster,
  loss: Loss,
  own: readonly string[] = ownAddresses(),
): Promise<string | undefined> {
  if (loss.lost.length === 0) return undefined
  // The lab's addresses are in namespaces of its own, and may repeat those of this machine.
  const ofHarness = loss.target.kind === 'lab' ? undefined : whyHarnessIsHit(loss, own)
  if (ofHarness !== undefined) return ofHarness
  const webhooks = (await readClosedWebhooks(cluster))?.filter((one) => runsOnlyOn(one, loss.lost))
  if (!webhooks?.length) return undefined
  return (await whyStaysAway(cluster, webhooks, loss)) ?? whyProgramsStay(cluster, webhooks, loss)
}

function whyHarnessIsHit(loss: Loss, own: readonly string[]): string | undefined {
  const { lost, pods, fault } = loss
  const { node, pod } = ownPlace(loss, own)
  if (lost.includes(node)) return `zonefall itself runs on node ${node}`
  const dns = runningDns(pods).map(({ spec }) => spec?.nodeName ?? '')
  const losesDns = dns.length > 0 && dns.every((name) => lost.includes(name))
  return pod && losesDns && !declarationOf(fault.name).endsByItself
    ? 'zonefall itself runs in a pod, and all pods of CoreDNS would go with the nodes'
    : undefined
}

async function whyStaysAway(
  cluster: Cluster,
  webhooks: readonly ClosedWebhook[],
  { pods }: Loss,
): Promise<string | undefined> {
  for (const webhook of webhooks) {
    const namespaceLabels = await labelsOf(cluster, webhook.service.namespace)
    const needsItself = podsOf(webhook, pods).some((pod) => {
      const labels = pod?.metadata?.labels ?? {}
      return isAskedAbout(webhook, {
        operation: 'CREATE',
        resource: 'pods',
        namespaceLabels,
        labels,
      })
    })
    if (needsItself)
      return goesWithNodes(webhook, 'no new pod of its own can be created without it')
  }
  return undefined
}

/** A program on a node ends when its pod is deleted or evicted; see `thawNodes`. */
async function whyProgramsStay(
  cluster: Cluster,
  webhooks: readonly ClosedWebhook[],
  { fault, target: { namespace, ownPods }, runId }: Loss,
): Promise<string | undefined> {
  if (!fault.calls.some(([, call]) => call === 'create pods/eviction')) return undefined
  const namespaceLabels = await labelsOf(cluster, namespace)
  const gateOf = (request: Omit<AdmissionRequest, 'namespaceLabels'>): ClosedWebhook | undefined =>
    webhooks.find((one) => isAskedAbout(one, { ...request, namespaceLabels }))
  const labels = { ...ownPods?.labels, [RUN_LABEL]: runId, [ROLE_LABEL]: FREEZE_ROLE }
  const gate = gateOf({ operation: 'DELETE', resource: 'pods', labels })
  if (!gate) return undefined
  const canEvict =
    !gateOf({ operation: 'CREATE', resource: 'pods/eviction', labels: {} }) &&
    (await missingVerbs(cluster, OWN_EVICTIONS, namespace)).length === 0
  return canEvict ? undefined : goesWithNodes(gate, "the heal needs it to remove zonefall's pods")
}

/** The same for a custom fault that patches a webhook's own workload or Service. */
export async function whyUnrestorable(
  cluster: Cluster,
  patched: readonly Pick<PatchedFact, 'ref' | 'found'>[],
): Promise<string | undefined> {
  for (const webhook of (patched.length > 0 && (await readClosedWebhooks(cluster))) || []) {
    const { namespace, name } = webhook.service
    for (const { ref, found } of patched) {
      if (!found || ref.namespace !== namespace) continue
      const { items } = await cluster.core.listNamespacedPod({ namespace })
      const pods = podsOf(webhook, items)
      const isItsOwn =
        ref.kind === 'Service' ? ref.name === name : pods.every((pod) => pod && isPodOf(pod, found))
      const namespaceLabels = await labelsOf(cluster, namespace)
      const requests: Omit<AdmissionRequest, 'namespaceLabels'>[] = [
        {
          operation: 'UPDATE',
          group: found.apiVersion?.split('/').at(-2) ?? '',
          resource: resourceOf(ref.kind),
          labels: found.metadata?.labels ?? {},
        },
        { operation: 'CREATE', resource: 'pods', labels: pods[0]?.metadata?.labels ?? {} },
      ]
      if (isItsOwn && requests.some((one) => isAskedAbout(webhook, { ...one, namespaceLabels })))
        return `${pathOf(ref)} serves the webhook ${webhook.name}, which fails closed and must admit the undo`
    }
  }
  return undefined
}

function goesWithNodes({ name, service }: ClosedWebhook, consequence: string): string {
  return `the webhook ${name} fails closed, all pods of its Service ${service.namespace}/${service.name} would go with the nodes, and ${consequence}`
}

function podsOf(
  { endpoints, service }: ClosedWebhook,
  pods: readonly V1Pod[],
): (V1Pod | undefined)[] {
  return endpoints.map(({ targetRef }) =>
    pods.find(
      ({ metadata }) =>
        metadata?.namespace === service.namespace && metadata.name === targetRef?.name,
    ),
  )
}

async function labelsOf({ core }: Cluster, name: string): Promise<Record<string, string>> {
  return (await core.readNamespace({ name })).metadata?.labels ?? {}
}
