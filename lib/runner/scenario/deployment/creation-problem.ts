import type { CoreV1Event, V1Pod } from '@kubernetes/client-node'
import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import type { Workload } from '../../../cluster/manifests/workload/workload.ts'
import { type BudgetName, budgetMs } from '../../../base/std/budgets.ts'

/** The StatefulSet controller's message when it couldn't make a pod, or a claim for one. */
const FAILED = /Pod (\S+) in StatefulSet \S+ failed error: ([\s\S]+)$/

/** The API server's words when it refuses an object as it is. */
const REFUSED = / is forbidden: | is invalid: | denied the request/

/**
 * Refusals that can end by themselves: a quota that is used up, an account that is still being
 * made.
 */
const MAY_PASS = /exceeded quota|status unknown for quota|serviceaccount "default" not found/

/**
 * The time after which all parts of the API server know the objects that were made with the
 * StatefulSet.
 */
const KNOWN_MS = 3000

/** The time for which a pod may fail to be made before it counts as hopeless. */
const RETRY_BUDGET: BudgetName = 'containerStarts'

/** A pod that could not be made. */
export interface UnmadePod {
  readonly pod: string
  /** The reason in the API server's own words. */
  readonly said: string
  /** Whether the pod can't be made later, either. */
  readonly isHopeless: boolean
}

/** The events in which StatefulSets report that they couldn't make pods or claims. */
export async function failedCreations(
  { core, apps }: Cluster,
  { namespace, sets }: Pick<Workload, 'namespace' | 'sets'>,
): Promise<CoreV1Event[]> {
  const fieldSelector = 'involvedObject.kind=StatefulSet,reason=FailedCreate'
  const { items } = await core.listNamespacedEvent({ namespace, fieldSelector })
  if (items.length === 0) return []
  // An earlier StatefulSet may have had the same name. An operator's database has none.
  const now = await Promise.all(
    sets.map(({ statefulSet: name }) =>
      orAbsent(apps.readNamespacedStatefulSet({ namespace, name })),
    ),
  )
  const uids = now.flatMap((set) => (set ? [set.metadata?.uid] : []))
  return items.filter(({ involvedObject }) => uids.includes(involvedObject.uid))
}

/**
 * Remembers since when each pod couldn't be made. A problem that lasts too long counts as hopeless.
 */
export class CreationProblem {
  /** Start of the problem by the pod's name, milliseconds of `performance.now()`. */
  readonly #sinceMs = new Map<string, number>()

  /**
   * Finds the pods that couldn't be made, from these events and the existing pods. Call it
   * repeatedly.
   */
  find(
    events: readonly CoreV1Event[],
    pods: readonly V1Pod[],
    nowMs: number = performance.now(),
  ): UnmadePod[] {
    const said = new Map<string, string>()
    for (const { message } of events.toSorted((a, b) => lastMs(a) - lastMs(b))) {
      const [, pod, words] = FAILED.exec(message ?? '') ?? []
      if (pod !== undefined && words !== undefined) said.set(pod, words)
    }
    for (const { metadata } of pods) {
      said.delete(metadata?.name ?? '')
      this.#sinceMs.delete(metadata?.name ?? '')
    }
    return [...said].map(([pod, words]) => {
      const sinceMs = this.#sinceMs.get(pod) ?? nowMs
      this.#sinceMs.set(pod, sinceMs)
      const isRefused = REFUSED.test(words) && !MAY_PASS.test(words)
      const limitMs = isRefused ? KNOWN_MS : budgetMs(RETRY_BUDGET)
      return { pod, said: words, isHopeless: nowMs - sinceMs > limitMs }
    })
  }
}

function lastMs({ lastTimestamp, eventTime }: CoreV1Event): number {
  return new Date(lastTimestamp ?? eventTime ?? 0).getTime()
}
