import { setTimeout as delay } from 'node:timers/promises'
import type { V1Node } from '@kubernetes/client-node'
import type { GrowingGroup } from '../../../base/model/target.ts'
import { NOTICE } from '../../../base/model/timeline.ts'
import { budgetMs } from '../../../base/std/budgets.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import { isMemberOf } from '../../../cluster/kube/autoscalers.ts'
import type { EventSink } from '../../../cluster/kube/changes.ts'
import { snapshotOf } from '../../../cluster/kube/snapshot.ts'
import { zoneOfNode } from '../../../cluster/kube/volume-affinity.ts'
import { takesRunPods } from '../../../cluster/manifests/transform/in-scope.ts'
import { UNSCHEDULABLE_TAINT, untolerated } from '../../../cluster/scheduling/taints.ts'
import { admitNode, type Holder } from '../../undo/hold-nodes.ts'
import type { Need } from './placeholder-pod.ts'
import { Reservation, type RoomTarget } from './reservation.ts'
import { namespaceOfPlaceholders } from './reserve-room.ts'
import { needsOfWaitingPods } from './waiting-pods.ts'
import { WatchedLists } from '../../../cluster/kube/watch/watched-lists.ts'

const INTERVAL_MS = 3000
/** A neighbour may take the new room first. But a pod that no node suits must not cause launches without end. */
const TRIES_PER_POD = 3

/** A `Run` has all of these fields. */
interface KeptRun extends Holder {
  readonly target: Holder['target'] & RoomTarget
  readonly timeline: EventSink
}

/**
 * Gets a node during a run when one of its pods has no room, or a zone has lost its last node. A
 * zone gets none while one of its nodes is cordoned, tainted or lost, because that would end the fault.
 * A node counts as gone as soon as it is being deleted, because Karpenter would replace it then.
 */
export class RoomKeeper implements AsyncDisposable {
  readonly #run: KeptRun
  readonly #firstNeeds: readonly Need[]
  readonly #lists: WatchedLists
  /** By zone. */
  readonly #asked = new Map<string, { readonly reservation: Reservation; readonly atMs: number }>()
  /** By the UID of the pod. */
  readonly #tries = new Map<string | undefined, number>()
  readonly #over = new AbortController()
  #looking: Promise<void> | undefined
  #growing: readonly GrowingGroup[] | undefined
  /** The taints that each node has had at every look, by its UID. They come from no fault. */
  readonly #ownTaints = new Map<string | undefined, readonly string[]>()
  #lastText: string | undefined

  /** @param firstNeeds what the run needed in each zone at its start */
  constructor(run: KeptRun, firstNeeds: readonly Need[]) {
    this.#run = run
    this.#lists = new WatchedLists(run.cluster)
    this.#firstNeeds = firstNeeds
  }

  /** @param stopped aborted when the run must change nothing more, as when its consent is withdrawn */
  start(stopped: AbortSignal): void {
    const signal = AbortSignal.any([stopped, this.#over.signal])
    if (this.#run.target.scope?.growing && !signal.aborted)
      this.#looking = this.#keepLooking(signal)
  }

  /** Takes over the nodes that have come, and asks for those that are missing. */
  async look(): Promise<void> {
    const { id, cluster, target } = this.#run
    const seen = snapshotOf(cluster, this.#lists)
    const { items: all } = await seen.core.listNode()
    const ours = all.filter((node) => takesRunPods(node, target.scope ?? {}))
    // The checks have judged only the groups that had a node in scope.
    this.#growing ??= (target.scope?.growing ?? []).filter((group) =>
      ours.some((node) => isMemberOf(group, node)),
    )
    const staying = ours.filter(({ metadata }) => !metadata?.deletionTimestamp)
    const closed = this.#closedZones(staying)
    const open = this.#growing.flatMap(({ zones }) => zones).filter((zone) => !closed.has(zone))
    const { peakPerSecond } = this.#firstNeeds[0] ?? {}
    const needs = [
      ...this.#firstNeeds.filter(({ zone }) => !staying.some((node) => zoneOfNode(node) === zone)),
      ...(await needsOfWaitingPods(seen, id, open)),
    ]
    for (const { name: zone } of target.zones) {
      const here = needs.filter((need) => need.zone === zone && open.includes(zone))
      if (this.#asked.has(zone)) await this.#follow(zone, all, here.length > 0)
      else await this.#ask(here, this.#growing, peakPerSecond)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#over.abort()
    await this.#looking
    await this.#lists[Symbol.asyncDispose]()
    // The undo must follow in any case, and a placeholder ends by itself.
    await Promise.allSettled([...this.#asked.keys()].map((zone) => this.#withdraw(zone)))
  }

  async #keepLooking(signal: AbortSignal): Promise<void> {
    do {
      await this.look().catch((error: unknown) =>
        this.#tell(`The run can't ask for nodes at the moment: ${messageOf(error)}`),
      )
    } while (await delay(INTERVAL_MS, true, { signal }).catch(() => false))
  }

  #closedZones(ours: readonly V1Node[]): Set<string | undefined> {
    const closed = new Set<string | undefined>()
    for (const node of ours) {
      const taints = untolerated({}, node).map(({ key }) => key)
      if (node.spec?.unschedulable === true) taints.push(UNSCHEDULABLE_TAINT)
      const before = this.#ownTaints.get(node.metadata?.uid) ?? taints
      const own = taints.filter((key) => before.includes(key))
      this.#ownTaints.set(node.metadata?.uid, own)
      if (own.length < taints.length) closed.add(zoneOfNode(node))
    }
    return closed
  }

  async #ask(
    needs: readonly Need[],
    growing: readonly GrowingGroup[],
    peakPerSecond: number | undefined,
  ): Promise<void> {
    const { cluster, target } = this.#run
    const triesOf = ({ pod }: Need): number => this.#tries.get(pod.metadata?.uid) ?? 0
    const need = needs.find((one) => triesOf(one) < TRIES_PER_POD)
    if (!need) return
    // A rule against other pods counts only those of its own namespace.
    const { uid, name, namespace = '' } = need.pod.metadata ?? {}
    const home = uid === undefined ? await namespaceOfPlaceholders(cluster, target) : namespace
    const allowed = { ...target, ...(target.scope && { scope: { ...target.scope, growing } }) }
    const reservation = new Reservation(cluster, home, allowed, { ...need, peakPerSecond })
    this.#asked.set(need.zone, { reservation, atMs: performance.now() })
    await reservation.ask().catch(async (error: unknown) => {
      await this.#withdraw(need.zone)
      throw error
    })
    // A pod that has a node stays on it, so one try is all that it needs.
    if (uid !== undefined)
      this.#tries.set(uid, need.pod.spec?.nodeName ? Infinity : triesOf(need) + 1)
    this.#tell(`The run asks for a node in ${need.zone} for ${name}.`)
  }

  async #follow(zone: string, nodes: readonly V1Node[], isNeeded: boolean): Promise<void> {
    const { reservation, atMs = 0 } = this.#asked.get(zone) ?? {}
    if (!isNeeded || performance.now() - atMs > budgetMs('nodeReplaced'))
      return this.#withdraw(zone)
    const names = await reservation?.nodes()
    const got = nodes.filter(({ metadata }) => names?.includes(metadata?.name ?? ''))
    if (got.length === names?.length) {
      for (const node of got)
        if (await admitNode(this.#run, node))
          this.#tell(`The run has got the node ${node.metadata?.name} in ${zone}.`)
      await this.#withdraw(zone)
    } else {
      const why = await reservation?.refusal()
      if (why !== undefined) this.#tell(`The run gets no node in ${zone} yet: ${why}`)
    }
  }

  async #withdraw(zone: string): Promise<void> {
    await this.#asked.get(zone)?.reservation[Symbol.asyncDispose]()
    this.#asked.delete(zone)
  }

  #tell(text: string): void {
    if (text !== this.#lastText) this.#run.timeline.emit({ kind: NOTICE, text })
    this.#lastText = text
  }
}
