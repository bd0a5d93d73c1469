import type { V1Pod } from '@kubernetes/client-node'
import type { Undo } from '../../base/model/journal.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { NOTICE } from '../../base/model/timeline.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { until } from '../../base/std/poll.ts'
import { orAbsent } from '../../cluster/kube/client/cluster.ts'
import { nodeProblems } from '../../cluster/kube/node-state.ts'
import { isEvictable } from '../../faults/drain-zone.ts'
import { isProtected } from '../preflight/outage/evictions.ts'
import { unlessHomeIsGone } from '../run/home-namespace.ts'
import type { Run } from '../run/run.ts'
import { EvictionPostponer } from '../undo/postpone-evictions.ts'

const LOOK_EVERY_MS = 2000
/** An evicted pod stays in the list until its node is back and has ended it. */
const LIST_EVERY_MS = 5000

interface LostNode {
  readonly postponer: EvictionPostponer
  /** The pods that were protected when the node was first seen; undefined until then. */
  promised?: ReadonlySet<string | undefined>
  pods: readonly V1Pod[]
  listedAtMs: number
  /** The latest look. */
  looking?: Promise<void> | undefined
}

/**
 * Keeps protected pods on the nodes that the run has taken away, until those are back. It follows the
 * journal in the process that undoes the run, so it outlasts the scenarios however they end.
 */
export class EvictionGuard implements Disposable {
  readonly #run: Run
  readonly #nodes = new Map<string, LostNode>()
  readonly #evicted = new Set<string>()
  readonly #timer = setInterval(() => this.#look(), LOOK_EVERY_MS).unref()
  #hasFailed = false

  constructor(run: Run) {
    this.#run = run
    this.#look()
  }

  /**
   * Waits for the nodes whose undo is done, because they may still be on their way back.
   *
   * @returns a sentence for each protected pod that was evicted all the same
   */
  async end(signal?: AbortSignal): Promise<string[]> {
    const looks = [...this.#nodes.values()].flatMap(({ looking }) => looking ?? [])
    if (!signal?.aborted) await Promise.all(looks)
    const due = this.#dueNodes()
    const returning = (): string[] =>
      [...this.#nodes].flatMap(([name, { pods }]) => (pods[0] && !due.has(name) ? name : []))
    if (returning().length > 0) {
      const what = 'the nodes of protected pods to be Ready'
      await until({ what, budget: 'nodeReady', signal }, () => returning()[0] ?? true).catch(
        (error: unknown) => this.#warn(error),
      )
    }
    this[Symbol.dispose]()
    return [...this.#evicted]
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    // The run's files may be closed from now on.
    this.#hasFailed = true
  }

  #dueNodes(): Set<string> {
    try {
      return new Set(this.#run.journal.pending().flatMap(({ undo }) => nodesTakenBy(undo)))
    } catch (error) {
      this.#warn(error)
      return new Set(this.#nodes.keys())
    }
  }

  /** A look doesn't wait for the last one, because a silent connection may outlast a toleration. */
  #look(): void {
    const due = this.#dueNodes()
    for (const name of due) {
      if (this.#nodes.has(name)) continue
      const postponer = new EvictionPostponer(this.#run.cluster, name)
      this.#nodes.set(name, { postponer, pods: [], listedAtMs: -Infinity })
    }
    for (const [name, node] of this.#nodes) {
      node.looking = this.#guard(name, node, due.has(name)).catch((error: unknown) =>
        this.#warn(error),
      )
    }
  }

  async #guard(name: string, node: LostNode, isDue: boolean): Promise<void> {
    if (performance.now() - node.listedAtMs >= LIST_EVERY_MS) await this.#listPods(name, node)
    if (node.pods.length > 0) await node.postponer.postpone(node.pods, performance.now())
    if (isDue) return
    const found = await orAbsent(this.#run.cluster.core.readNode({ name }))
    if (found && nodeProblems(found).length > 0) return
    await this.#listPods(name, node)
    this.#nodes.delete(name)
  }

  /** It reads the consent again too, because a withdrawn consent allows no evictions. */
  async #listPods(name: string, node: LostNode): Promise<void> {
    const { cluster, target, options, startedAtEpochMs } = this.#run
    node.listedAtMs = performance.now()
    const [{ items }, consent] = await Promise.all([
      cluster.core.listPodForAllNamespaces({ fieldSelector: `spec.nodeName=${name}` }),
      unlessHomeIsGone(cluster, orAbsent(cluster.core.readNamespacedConfigMap(CONSENT))),
    ])
    const existing = Object.values(options.existing ?? {})
    const facts = { target, existing, startedAtEpochMs, consent: consent?.data }
    const pods = items.filter((pod) => isProtected(pod, facts))
    node.pods = pods.filter((pod) => isEvictable(pod))
    node.promised ??= new Set(pods.map(({ metadata }) => metadata?.uid))
    for (const { metadata } of pods.filter((pod) => isEvictedByTaint(pod))) {
      if (!node.promised.has(metadata?.uid)) continue
      this.#evicted.add(
        `Kubernetes has evicted the protected pod ${metadata?.namespace}/${metadata?.name} from the lost node ${name}. That can't be undone.`,
      )
    }
  }

  #warn(error: unknown): void {
    if (this.#hasFailed) return
    this.#hasFailed = true
    const text = `Pods may be evicted, because their node could not be guarded: ${messageOf(error)}`
    this.#run.timeline.emit({ kind: NOTICE, text })
  }
}

function nodesTakenBy(undo: Undo): readonly string[] {
  if (undo.kind === 'start-instances') return undo.instances.map(({ node }) => node)
  if (undo.kind === 'thaw-nodes' && !undo.nodesStayReady) return undo.pods.map(({ node }) => node)
  return undo.kind === 'restore-acl-association' ? (undo.nodes ?? []) : []
}

function isEvictedByTaint({ metadata, status }: V1Pod): boolean {
  const reasons = status?.conditions?.map(({ reason }) => reason) ?? []
  return metadata?.deletionTimestamp !== undefined && reasons.includes('DeletionByTaintManager')
}
