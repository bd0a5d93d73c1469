import type { V1Node, V1Pod } from '@kubernetes/client-node'
import { PreflightError } from '../../../base/model/errors.ts'
import { CONSENT } from '../../../base/model/safety-rules.ts'
import { AUTO_NAMESPACE } from '../../../base/model/target.ts'
import { budgetMs } from '../../../base/std/budgets.ts'
import { inTime, poll } from '../../../base/std/poll.ts'
import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { isSelected } from '../../../cluster/kube/volume-affinity.ts'
import { selectionOf, tolerating } from '../../../cluster/manifests/transform/in-scope.ts'
import { amountOf } from '../../../cluster/scheduling/pod-requests.ts'
import { roomOn } from '../../../cluster/scheduling/room.ts'
import { toleratesAll } from '../../../cluster/scheduling/taints.ts'
import { nodesIn } from '../../../cluster/targets/scope.ts'
import { setsOf } from '../../preflight/judges/room.ts'
import type { PreparedSetup } from '../../preflight/prepare-setup.ts'
import { allowsZone, FAULT_PODS, type Need, requestsFor } from './placeholder-pod.ts'
import { Reservation, type RoomTarget } from './reservation.ts'
import { isMemberOf, nodePoolOf } from '../../../cluster/kube/autoscalers.ts'

/** What a run needs in each zone that may grow: room for its largest pod on each kind of node. */
export function needsOf(
  setups: readonly Pick<PreparedSetup, 'adapted'>[],
  { scope }: RoomTarget,
  nodes: readonly V1Node[],
  peakPerSecond?: number,
): Need[] {
  const memoryOf = (pod: V1Pod): number =>
    amountOf('memory', requestsFor({ pod, zone: '' }).main['memory'])
  const pods = setups
    .flatMap(({ adapted }) => setsOf(adapted))
    .flatMap(({ metadata = {}, spec }) =>
      spec?.template.spec && spec.replicas !== 0 ? { metadata, spec: spec.template.spec } : [],
    )
    .toSorted((a, b) => memoryOf(a) - memoryOf(b))
  const largest = [...new Map(pods.map((pod) => [JSON.stringify(selectionOf(pod)), pod])).values()]
  return [...new Set(scope?.growing?.flatMap(({ zones }) => zones))].flatMap(
    (zone): Need | Need[] => {
      const here = largest
        .map((pod) => ({ pod, zone, peakPerSecond }))
        .filter((need) => allowsZone(need, nodes))
      return here.length > 0
        ? here
        : { pod: { metadata: { name: 'the clients' } }, zone, peakPerSecond }
    },
  )
}

/**
 * The needs for which no node in scope has room now. Karpenter may remove spare room within seconds,
 * so the room in its pools counts only once a placeholder has taken it.
 */
export async function unmetNeeds(
  { core }: Cluster,
  { zones, scope }: RoomTarget,
  needs: readonly Need[],
): Promise<Need[]> {
  const [nodes, pods] = await Promise.all([core.listNode(), core.listPodForAllNamespaces()])
  const mayVanish = (node: V1Node): boolean =>
    nodePoolOf(node) !== undefined &&
    (scope?.growing ?? []).some((group) => isMemberOf(group, node))
  return needs.filter((need) => {
    const { pod, zone } = need
    const { main, client, fault } = requestsFor(need)
    const containers = [main, client, ...Array.from({ length: FAULT_PODS }, () => fault)].map(
      (requests) => ({ name: 'any', resources: { requests } }),
    )
    const tolerant = tolerating({ containers, tolerations: pod.spec?.tolerations ?? [] }, scope)
    const fits = (node: V1Node): boolean =>
      !mayVanish(node) &&
      isSelected(node, pod) &&
      toleratesAll({ spec: tolerant }, node) &&
      roomOn(node, pods.items, { spec: { containers } }).every(
        ({ resource, asked, free }) => (resource === 'pods' ? containers.length : asked) <= free,
      )
    return !nodesIn(
      nodes.items,
      zones.filter(({ name }) => name === zone),
    ).some(fits)
  })
}

/**
 * Has the autoscaler add nodes for these needs, and waits for them.
 *
 * @param held gets the placeholders, which keep the nodes until the run holds them itself
 * @throws PreflightError if a need gets no node
 */
export async function reserveRoom(
  cluster: Cluster,
  target: RoomTarget,
  needs: readonly Need[],
  { held, signal }: { readonly held: AsyncDisposableStack; readonly signal?: AbortSignal },
): Promise<void> {
  const growing = target.scope?.growing ?? []
  const namespace = await namespaceOfPlaceholders(cluster, target)
  const asked = needs.map(
    (need) => [need, held.use(new Reservation(cluster, namespace, target, need))] as const,
  )
  for (const [, reservation] of asked) await reservation.ask()
  for (const [{ pod, zone }, reservation] of asked) {
    const why = await whyNoNode(reservation, zone, signal)
    if (why === undefined) continue
    const { cpu, memory } = reservation.requests
    const groups = growing.filter(({ zones }) => zones.includes(zone)).map(({ name }) => name)
    throw new PreflightError(
      `The run gets no node in ${zone} for ${pod.metadata?.name}, which needs ${cpu} of CPU and ${memory} of memory there, beside a client: ${why.replace(/\.$/, '')}.`,
      {
        hint: `Let ${groups.join(' or ')} launch such a node in ${zone}: check the limits, zones and instance types. Or change the requests and the node selector of the pods.`,
      },
    )
  }
}

/** A run that has yet to make its namespace has its permissions in all namespaces. */
export async function namespaceOfPlaceholders(
  { core }: Cluster,
  { namespace: name }: RoomTarget,
): Promise<string> {
  const exists = name !== AUTO_NAMESPACE && (await orAbsent(core.readNamespace({ name })))
  return exists ? name : CONSENT.namespace
}

async function whyNoNode(
  reservation: Reservation,
  zone: string,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const wait = {
    what: `a node in ${zone}`,
    budget: 'nodeReplaced',
    intervalMs: 1000,
    signal,
  } as const
  const answer = await inTime(
    poll<{ readonly why?: string }>(wait, async () => {
      if (await reservation.nodes()) return { done: true, value: {} }
      const why = await reservation.refusal()
      return why === undefined ? { done: false, seen: 'none' } : { done: true, value: { why } }
    }),
  )
  return answer ? answer.why : `none was Ready after ${budgetMs('nodeReplaced') / 60_000} minutes`
}
