import type { V1Pod } from '@kubernetes/client-node'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { lastEndOf } from '../../../cluster/kube/container-events.ts'
import type { Workload } from '../../../cluster/manifests/workload/workload.ts'
import type { DatabaseTraits } from './database-traits.ts'

/** The number of lines that are read from the end of a log, where a database says why it ends. */
const TAIL_LINES = 400

/** Finds databases that will never start, by the logs of those that ended. */
export class StartRefusals {
  readonly #cluster: Cluster
  readonly #workload: Workload
  readonly #database: DatabaseTraits
  /** Containers, by id, whose logs were read. */
  readonly #read = new Set<string>()
  /** The last line of each log read, by pod. */
  readonly #lastLines = new Map<string, string>()

  constructor(cluster: Cluster, workload: Workload, database: DatabaseTraits) {
    this.#cluster = cluster
    this.#workload = workload
    this.#database = database
  }

  /** Returns one sentence for each pod whose database refuses to start. Call it repeatedly. */
  async find(pods: readonly V1Pod[]): Promise<string[]> {
    const { namespace, container } = this.#workload
    const said: string[] = []
    for (const { metadata, status } of pods) {
      const name = metadata?.name ?? ''
      const own = status?.containerStatuses?.find((one) => one.name === container)
      const ended = own && lastEndOf(own)
      const id = ended?.containerID
      if (id === undefined || this.#read.has(id)) continue
      const isPrevious = own?.state?.terminated === undefined
      const asked = { namespace, name, container, tailLines: TAIL_LINES, previous: isPrevious }
      // A container that was just replaced has no log for a moment. The next call reads its
      // successor's.
      const log = await this.#cluster.core.readNamespacedPodLog(asked).catch(() => undefined)
      if (log === undefined) continue
      this.#read.add(id)
      const lastLine = log.trimEnd().split('\n').at(-1)?.trim()
      if (lastLine) this.#lastLines.set(name, lastLine)
      const refusal = this.#database.startRefusal?.(log)
      if (refusal !== undefined) said.push(`The database of pod ${name} won't start: “${refusal}”.`)
    }
    return said
  }

  /** The last log line of each database that ended, in one sentence for each pod. */
  lastWords(): string[] {
    return [...this.#lastLines].map(
      ([pod, line]) => `The last line in the log of ${pod}: “${line}”.`,
    )
  }
}
