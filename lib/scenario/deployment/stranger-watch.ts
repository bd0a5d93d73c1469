import type { Run } from '../../run/run.ts'
import { stopRun } from '../../run/run-stop.ts'
import { orAbsent } from '../../kube/client/cluster.ts'
import { isLoopback } from '../../kube/client/env-proxy.ts'
import { setNames } from '../../manifests/workload/workload.ts'
import { InconclusiveError } from '../../model/errors.ts'
import { readConnections } from '../../probes/connections.ts'
import { budgetMs } from '../../std/budgets.ts'
import { poll, WaitTimeoutError } from '../../std/poll.ts'
import type { Deployment } from './deployment.ts'

/**
 * Makes sure that a starting database meets only the run's own pods. Its manifests may lead it to a
 * database that people use, by a name or an address that nobody could know beforehand.
 */
export class StrangerWatch {
  readonly #run: Run
  readonly #deployment: Deployment

  constructor(run: Run, deployment: Deployment) {
    this.#run = run
    this.#deployment = deployment
  }

  /**
   * Does `work`, and meanwhile watches which addresses the database's pods talk to.
   *
   * @throws InconclusiveError as soon as a pod talks to a stranger. The run is then over, and the
   *   pods have left the stranger's database.
   */
  async during<T>(work: () => Promise<T>): Promise<T> {
    const over = new AbortController()
    const watching = poll(
      {
        what: `pods of ${setNames(this.#deployment.workload)} to connect to a database outside this run`,
        budget: 'statefulSetReady',
        intervalMs: 1000,
        signal: over.signal,
        // It is aborted when all is well, which the timeline would show as an error.
        timeline: { emit: () => undefined },
      },
      async () => {
        const met = await this.#strangers()
        return met.length === 0 ? { done: false, seen: 'none' } : { done: true, value: met }
      },
    ).then((met) => this.#withdraw(met))
    const met = watching.catch((error: unknown) => {
      // The work is done, or its own time is about to run out. Any other error ends the work,
      // because the pods are then no longer watched.
      if (over.signal.aborted || error instanceof WaitTimeoutError)
        return new Promise<never>(() => undefined)
      throw error
    })
    try {
      return await Promise.race([work(), met])
    } finally {
      over.abort()
    }
  }

  /**
   * Compares the members that the first node knows with the run's pods, before a second node
   * exists.
   *
   * @throws InconclusiveError as `during` does
   */
  async afterFirst(): Promise<void> {
    const { database } = this.#deployment
    const name = this.#deployment.podName(0)
    const target = this.#deployment.execTarget(name)
    const members = (await database.members?.(this.#run.cluster, target)) ?? []
    const own = await this.#ownAddresses()
    const unknown = members.filter((address) => !own.has(address))
    if (unknown.length > 0) {
      await this.#withdraw(unknown.map((address) => ({ pod: name, address, isOpen: true })))
    }
  }

  /** Addresses outside of the run at which its pods look for members of their database. */
  async #strangers(): Promise<Meeting[]> {
    const { database } = this.#deployment
    const running = (await this.#deployment.pods()).flatMap(({ metadata, status, spec }) =>
      status?.phase === 'Running' && spec?.hostNetwork !== true ? (metadata?.name ?? []) : [],
    )
    const found = await Promise.all(
      running.map(async (pod) => {
        const target = this.#deployment.execTarget(pod)
        const connections = await readConnections(this.#run.cluster, target)
        return (connections ?? [])
          .filter(({ port }) => database.peerPorts.includes(port))
          .map(({ address, isOpen }) => ({ pod, address, isOpen }))
      }),
    )
    if (found.flat().length === 0) return []
    const own = await this.#ownAddresses()
    return found.flat().filter(({ address }) => !own.has(address) && !isLoopback(address))
  }

  /** Addresses of all pods and Services in the run's namespace. */
  async #ownAddresses(): Promise<ReadonlySet<string>> {
    const { core } = this.#run.cluster
    const { namespace } = this.#deployment.workload
    const [pods, services] = await Promise.all([
      core.listNamespacedPod({ namespace }),
      core.listNamespacedService({ namespace }),
    ])
    return new Set([
      ...pods.items.flatMap(({ status }) => (status?.podIPs ?? []).map(({ ip }) => ip)),
      ...services.items.flatMap(({ spec }) => spec?.clusterIPs ?? []),
    ])
  }

  /**
   * Ends the run. A node that has joined the other database first hands back the data that it took
   * over. A node that has not joined is stopped at once, before it can join.
   */
  async #withdraw(met: readonly Meeting[]): Promise<never> {
    const { cluster, timeline } = this.#run
    const { namespace, sets } = this.#deployment.workload
    const who = [...new Set(await Promise.all(met.map(({ address }) => this.#describe(address))))]
    const first = met[0]
    const reached = met.some(({ isOpen }) => isOpen)
    const what = `Pod ${first?.pod ?? '?'} ${reached ? 'reached' : 'tried to reach'} a database that isn’t this run’s: ${who.join(', ')}.`
    stopRun(this.#run, what)
    timeline.emit({ kind: 'stranger', subject: `pod/${first?.pod ?? '?'}`, text: what })
    const left = reached ? await this.#leave([...new Set(met.map(({ pod }) => pod))]) : ''
    // Read the pods first: once orphaned, they no longer show their owner.
    const pods = await this.#deployment.pods()
    // Their owners are deleted so that nobody starts the pods again. The pods need no orderly end.
    const { operator } = this.#deployment.database.facts
    const kind =
      operator?.kind === this.#deployment.workload.owner
        ? { apiVersion: `${operator.group}/v1`, kind: operator.kind }
        : { apiVersion: 'apps/v1', kind: 'StatefulSet' }
    for (const { statefulSet: name } of sets) {
      const header = { ...kind, metadata: { name, namespace } }
      const policy = 'Orphan'
      await orAbsent(
        cluster.objects.delete(header, undefined, undefined, undefined, undefined, policy),
      )
    }
    for (const { metadata } of pods) {
      const name = metadata?.name ?? ''
      await orAbsent(cluster.core.deleteNamespacedPod({ namespace, name, gracePeriodSeconds: 0 }))
    }
    throw new InconclusiveError(`${what} ${left}The run has ended.`, {
      hint: 'Look in the manifests for the name or address that leads there. Then look at that database: it may still know the run’s pod.',
    })
  }

  /** Makes nodes leave the database that they joined. Returns a sentence if all of them did. */
  async #leave(pods: readonly string[]): Promise<string> {
    const { database } = this.#deployment
    if (!database.leave) return ''
    let haveLeft = true
    for (const pod of pods) {
      await database
        .leave(this.#run.cluster, this.#deployment.execTarget(pod), budgetMs('ringUp'))
        .catch(() => (haveLeft = false))
    }
    return haveLeft ? 'It has left that database again. ' : ''
  }

  async #describe(address: string): Promise<string> {
    const { core } = this.#run.cluster
    try {
      const { items } = await core.listPodForAllNamespaces({
        fieldSelector: `status.podIP=${address}`,
      })
      const pod = items[0]?.metadata
      return pod ? `pod ${pod.namespace}/${pod.name} (${address})` : address
    } catch {
      return address
    }
  }
}

interface Meeting {
  /** The run's pod. */
  readonly pod: string
  readonly address: string
  readonly isOpen: boolean
}
