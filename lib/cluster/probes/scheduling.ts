import { unschedulableReason } from '../kube/watch/entries.ts'
import type { WatchHub } from '../kube/watch/hub.ts'
import type { WatchedObjects } from '../kube/watch/kinds.ts'

/** One state of a pod with a given name, as the API server reported it. */
export interface PodSighting {
  /** `performance.now()` at arrival. */
  readonly atMs: number
  readonly uid: string
  /** Absent while the pod is bound to no node. */
  readonly node?: string
  readonly ready: boolean
  readonly deleting: boolean
  /** The object is gone; the other fields are from its last state. */
  readonly gone: boolean
  /** The scheduler's explanation for a pod that it can't place. */
  readonly unschedulable?: string
}

/**
 * Remembers every state of the pods with one name, so that even a binding of a few milliseconds is
 * seen. It reads from a watch hub. A gap in the watch is recorded too, because nothing is known
 * about that time.
 */
export class PodRecorder implements Disposable {
  readonly name: string
  readonly sightings: PodSighting[] = []
  readonly gaps: { readonly atMs: number; readonly why: string }[] = []
  readonly #hub: WatchHub
  readonly #unsubscribe: () => void

  /**
   * Begins with the present state of the pod, if there is one.
   *
   * @throws InconclusiveError when the hub does not see pods
   */
  constructor(hub: WatchHub, name: string) {
    this.name = name
    this.#hub = hub
    const now = hub.state('pod').get(name)
    if (now) this.sightings.push(sightingOf(now, false, performance.now()))
    this.#unsubscribe = hub.subscribe((news) => {
      if (news.kind !== 'pod' || news.type === 'problem') return
      const { atMs } = news
      if (news.type === 'gap') this.gaps.push({ atMs, why: news.why })
      else if (news.object.metadata.name === name) {
        this.sightings.push(sightingOf(news.object, news.type === 'deleted', atMs))
      }
    })
  }

  /** The reason why pods can't be seen now; undefined while they can. */
  get problem(): string | undefined {
    return this.#hub.problem('pod')
  }

  /** The last state that was seen. */
  get latest(): PodSighting | undefined {
    return this.sightings.at(-1)
  }

  /**
   * Waits until `look` finds something. It looks now, and again after every new state. The time
   * limit is that of the surrounding wait.
   *
   * @throws the signal's reason when it is aborted
   */
  until<T>(look: () => T | undefined, signal: AbortSignal): Promise<T> {
    return this.#hub.next(look, signal)
  }

  [Symbol.dispose](): void {
    this.#unsubscribe()
  }
}

/** The first time that a replacement was seen on a node. */
export interface Binding {
  readonly uid: string
  readonly node: string
  readonly atMs: number
}

/** The first binding of each pod except the old one, oldest first. */
export function bindingsOf(sightings: readonly PodSighting[], oldUid: string): Binding[] {
  const seen = new Map<string, Binding>()
  for (const { uid, node, atMs } of sightings) {
    if (uid === oldUid || node === undefined || seen.has(uid)) continue
    seen.set(uid, { uid, node, atMs })
  }
  return [...seen.values()]
}

/** The time for which a replacement was Pending, from its creation to its binding. */
export interface PendingHistory {
  /** When the first replacement was seen; undefined while there is none. */
  readonly beganAtMs?: number
  /** The scheduler's explanations in order, without repetitions. */
  readonly explanations: readonly string[]
  readonly bindings: readonly Binding[]
}

/** Combines the states of the pods that came after `oldUid`. */
export function pendingHistory(sightings: readonly PodSighting[], oldUid: string): PendingHistory {
  const later = sightings.filter(({ uid, gone }) => uid !== oldUid && !gone)
  const began = later[0]?.atMs
  const explanations = later.flatMap(({ unschedulable }) => unschedulable ?? [])
  return {
    ...(began === undefined ? {} : { beganAtMs: began }),
    explanations: [...new Set(explanations)],
    bindings: bindingsOf(sightings, oldUid),
  }
}

function sightingOf(pod: WatchedObjects['pod'], gone: boolean, atMs: number): PodSighting {
  const conditions = pod.status?.conditions ?? []
  const deleting = pod.metadata.deletionTimestamp != null
  const why = unschedulableReason(pod)
  const node = pod.spec?.nodeName
  return {
    atMs,
    uid: pod.metadata.uid,
    ...(node === undefined || node === '' ? {} : { node }),
    ready:
      !deleting && conditions.some(({ type, status }) => type === 'Ready' && status === 'True'),
    deleting,
    gone,
    ...(why === undefined ? {} : { unschedulable: why }),
  }
}
