/** If pods have rules about other pods, the order of their start can decide what fits. */
import type { V1Node, V1Pod } from '@kubernetes/client-node'
import { type Random, seededRandom } from '../../base/std/random.ts'
import { expectedReasons } from '../../cluster/scheduling/expected-reasons.ts'
import { podAffinityTest, spreadTest, selects } from '../../cluster/scheduling/pod-neighbours.ts'
import { mayShareNode } from '../../cluster/scheduling/share-node.ts'
import { cached } from '../topology/node-index.ts'
import { nearKnownPods } from './schedule.ts'
import { podOf, podsOf, type WantedPods } from './wanted-pods.ts'

/** One way in which the pods may have started. */
interface Start {
  readonly placed: readonly V1Pod[]
  readonly waiting: readonly V1Pod[]
}

const MOST_TRIES = 400
/** A try takes longer with the square of the number of pods, so large deployments get fewer. */
const EFFORT = MOST_TRIES * 12 ** 2

/** Whether all pods start in some order, although they don't in the usual one. */
export function startsInAnotherOrder(
  nodes: readonly V1Node[],
  wanted: readonly WantedPods[],
): boolean {
  for (const { waiting } of startsOf(nodes, wanted)) if (waiting.length === 0) return true
  return false
}

/**
 * The index of a spare node that a pod would wait for after some order of starts, because other pods keep it
 * off the nodes that there are. Undefined if there is none.
 */
export function neededSpare(
  nodes: readonly V1Node[],
  spares: readonly V1Node[],
  wanted: readonly WantedPods[],
): number | undefined {
  const pods = wanted.map((one) => podOf(one, 0))
  if (pods.every((pod) => pods.every((other) => mayShareNode(pod, other)))) return undefined
  for (const { placed, waiting } of startsOf(nodes, wanted)) {
    const at = spares.findIndex((spare) =>
      waiting.some((pod) => {
        const reasons = expectedReasons({
          pod,
          volumes: [],
          nodes: [spare, ...nodes],
          pods: placed,
        })
        return reasons[0]?.admissible.length === 0
      }),
    )
    if (at !== -1) return at
  }
  return undefined
}

function* startsOf(nodes: readonly V1Node[], wanted: readonly WantedPods[]): Generator<Start> {
  if (!wanted.some((one) => dependsOnOrder(one, wanted))) return
  const workloads = wanted.map((one) => nearKnownPods(one, wanted)).map(podsOf)
  const known = new Map<V1Pod, V1Node[]>()
  const nodesFor = (pod: V1Pod): V1Node[] =>
    cached(known, pod, () => {
      const spec = Object.assign({ containers: [] }, pod.spec)
      spec.affinity = { nodeAffinity: spec.affinity?.nodeAffinity ?? {} }
      const reasons = expectedReasons({ pod: { spec }, volumes: [], nodes, pods: [] })
      return nodes.filter((_, index) => reasons[index]?.admissible.length === 0)
    })
  const random = seededRandom('orders')
  const tries = Math.min(MOST_TRIES, EFFORT / workloads.flat().length ** 2)
  for (let count = 0; count < tries; count++) {
    const order =
      count % 2 === 0 ? random.shuffle(workloads).flat() : random.shuffle(workloads.flat())
    yield start(order, nodes, nodesFor, count % 3 === 0 ? 0 : 1, random)
  }
}

/** Whether its pods follow the first of some pods, or its rules count the pods of another workload. */
function dependsOnOrder(one: WantedPods, all: readonly WantedPods[]): boolean {
  const { affinity: { podAffinity, podAntiAffinity } = {}, topologySpreadConstraints = [] } =
    one.pod.spec
  const rules = [
    ...topologySpreadConstraints.filter((rule) => rule.whenUnsatisfiable === 'DoNotSchedule'),
    ...(podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
  ]
  const others = all.filter((other) => other !== one).flatMap(podsOf)
  return (
    (podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).length > 0 ||
    rules.some(({ labelSelector }) =>
      others.some(({ metadata }) => selects(labelSelector, metadata?.labels ?? {})),
    )
  )
}

/** @param evenness 1 if the emptiest node goes first, as it mostly does, and 0 if any may */
function start(
  order: readonly V1Pod[],
  nodes: readonly V1Node[],
  nodesFor: (pod: V1Pod) => V1Node[],
  evenness: number,
  random: Random,
): Start {
  const placed: V1Pod[] = []
  const crowds = new Map<V1Node, number>()
  const place = (pod: V1Pod): boolean => {
    const around = { pod, nodes, pods: placed }
    const tests = [podAffinityTest(around), spreadTest(around)]
    const node = random
      .shuffle(nodesFor(pod))
      .toSorted((a, b) => evenness * ((crowds.get(a) ?? 0) - (crowds.get(b) ?? 0)))
      .find((one) => !tests.some((breaks) => breaks(one)))
    if (!node) return false
    crowds.set(node, (crowds.get(node) ?? 0) + 1)
    placed.push(Object.assign({ status: { nominatedNodeName: node.metadata?.name ?? '' } }, pod))
    return true
  }
  let waiting = order
  for (let before = -1; before < placed.length;) {
    before = placed.length
    waiting = waiting.filter((pod) => !place(pod))
  }
  return { placed, waiting }
}
