import type { TargetDescription } from '../../../base/model/target.ts'
import { budgetMs } from '../../../base/std/budgets.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { besideJob, FAULT_PODS, type Need, placeholderPod, requestsFor } from './placeholder-pod.ts'
import { Placeholder } from './placeholder.ts'

export type RoomTarget = Pick<
  TargetDescription,
  'namespace' | 'zones' | 'scope' | 'pulls' | 'ownPods'
>

/**
 * The placeholders of one need. Karpenter launches the cheapest node that fits, and small nodes take few pods. So
 * each pod that will come has a placeholder of its own.
 */
export class Reservation implements AsyncDisposable {
  readonly #need: Need
  readonly #target: RoomTarget
  readonly #place: () => Placeholder
  #held: Partial<Record<'main' | 'client' | 'faults', Placeholder>> = {}
  #isLean = false
  #askedMs = 0

  constructor(cluster: Cluster, namespace: string, target: RoomTarget, need: Need) {
    this.#need = need
    this.#target = target
    this.#place = () => new Placeholder(cluster, namespace)
  }

  /** What it has asked for in the end, for the need's pod. */
  get requests(): Readonly<Record<string, string>> {
    return requestsFor(this.#need, this.#isLean).main
  }

  async ask(): Promise<void> {
    const [need, target] = [this.#need, this.#target]
    const [main, client, faults] = [this.#place(), this.#place(), this.#place()]
    this.#held = { main, client, faults }
    this.#askedMs = performance.now()
    const requests = requestsFor(need, this.#isLean)
    const { podAntiAffinity } = need.pod.spec?.affinity ?? {}
    // These wait for the main one, so the autoscaler never sees that without them.
    await faults.create(
      placeholderPod(need, requests.fault, besideJob(main.name), target),
      FAULT_PODS,
    )
    await Promise.all([
      main.create(
        placeholderPod(need, requests.main, podAntiAffinity && { podAntiAffinity }, target),
      ),
      client.create(placeholderPod(need, requests.client, undefined, target)),
    ])
  }

  /** Undefined until the pod and the client have their nodes. An existing node may have no room for the faults' pods. */
  async nodes(): Promise<string[] | undefined> {
    const [main, client] = [await this.#held.main?.node(), await this.#held.client?.node()]
    return main && client ? [...new Set([main, client])] : undefined
  }

  /** Why it gets no node, once the autoscaler has had its time. If no node has the memory limit, it asks for less. */
  async refusal(): Promise<string | undefined> {
    if (performance.now() - this.#askedMs <= budgetMs('autoscalerDecides')) return undefined
    const why = await this.#held.main?.refusal()
    if (why === undefined) return this.#held.client?.refusal()
    if (this.requests['memory'] === requestsFor(this.#need, true).main['memory']) return why
    await this[Symbol.asyncDispose]()
    this.#isLean = true
    await this.ask()
    return undefined
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(Object.values(this.#held).map((one) => one[Symbol.asyncDispose]()))
  }
}
