import { InconclusiveError } from '../../../base/model/errors.ts'
import { poll, within, type WaitOptions } from '../../../base/std/poll.ts'
import { type Cluster, explainApiError, refusalOf } from '../client/cluster.ts'
import { ObjectWatch, type Sighting } from './watch.ts'
import { KINDS, WATCHED_KINDS, type WatchedKind, type WatchedObjects } from './kinds.ts'

/** A change of an object. `atMs` is the `performance.now()` of its arrival. */
export interface Transition<K extends WatchedKind> {
  readonly type: 'added' | 'changed' | 'deleted'
  readonly kind: K
  /** The object's present state, or the last state of a deleted object. */
  readonly object: WatchedObjects[K]
  /** The object's previous state; absent for a new object. */
  readonly before?: WatchedObjects[K]
  /** Whether history was missed before this. There may have been other states in between. */
  readonly afterGap: boolean
  readonly atMs: number
}

export type AnyTransition = { [K in WatchedKind]: Transition<K> }[WatchedKind]

/** News from a hub. */
export type HubNews =
  | AnyTransition
  /**
   * A gap: the API server no longer had the next changes. The differences in state follow as
   * transitions.
   */
  | {
      readonly type: 'gap'
      readonly kind: WatchedKind
      readonly why: string
      readonly atMs: number
    }
  /** The watch of a kind doesn't work at the moment. Without `why`, it works again. */
  | {
      readonly type: 'problem'
      readonly kind: WatchedKind
      readonly why?: string
      readonly atMs: number
    }

export interface HubOptions {
  /** Namespace of the pods, claims and events. */
  readonly namespace: string
  /** Default: all kinds. */
  readonly kinds?: readonly WatchedKind[]
  readonly signal?: AbortSignal
}

export interface HubWait extends WaitOptions {
  /**
   * The last known state, for the message when time runs out; default: the last transition of any
   * object.
   */
  readonly lastSeen?: () => unknown
}

/**
 * Reports all changes of a run's objects from one place: the state of each kind, and every
 * transition in order. It survives broken and silent connections without missing a state. If the
 * API server itself no longer has the history, it reports a gap.
 */
export class WatchHub implements AsyncDisposable {
  readonly namespace: string
  /** The kinds that the API server refuses to show, with the reason. */
  readonly refused: ReadonlyMap<WatchedKind, string>
  readonly #watches: { [K in WatchedKind]?: ObjectWatch<WatchedObjects[K]> } = {}
  readonly #refused = new Map<WatchedKind, string>()
  readonly #listeners = new Set<(news: HubNews) => void>()
  #latest: AnyTransition | undefined

  /**
   * Starts watching, and resolves when the state of every kind is known. Kinds that may not be read
   * are left out, see `refused`.
   *
   * @throws WaitTimeoutError when the API server does not answer in time
   */
  static async start(cluster: Cluster, options: HubOptions): Promise<WatchHub> {
    const hub = new WatchHub(options.namespace)
    try {
      const kinds = options.kinds ?? WATCHED_KINDS
      await Promise.all(kinds.map((kind) => hub.#startKind(cluster, kind, options.signal)))
    } catch (error) {
      await hub[Symbol.asyncDispose]()
      throw error
    }
    return hub
  }

  private constructor(namespace: string) {
    this.namespace = namespace
    this.refused = this.#refused
  }

  /**
   * The last known objects of a kind, by name.
   *
   * @throws InconclusiveError when the kind is not watched
   */
  state<K extends WatchedKind>(kind: K): ReadonlyMap<string, WatchedObjects[K]> {
    return this.#watch(kind).objects
  }

  /** Whether a kind was requested and may be read. */
  watches(kind: WatchedKind): boolean {
    return this.#watches[kind] !== undefined
  }

  /** The reason why a kind can't be seen at the moment; undefined while it can. */
  problem(kind: WatchedKind): string | undefined {
    return this.#refused.get(kind) ?? this.#watch(kind).problem
  }

  /** Sends all news to `listener`, in order, until the returned function is called. */
  subscribe(listener: (news: HubNews) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /**
   * Waits until `look` finds something, and resolves to it. `look` is called now and after all
   * news. All waits for watched objects must use this.
   *
   * @throws WaitTimeoutError when time runs out; the signal's reason when aborted; any error of
   *   `look`
   */
  until<T>(look: (hub: this) => T | undefined, options: HubWait): Promise<T> {
    return within(
      options,
      (signal) => this.next(look, signal),
      () => withProblems(options.lastSeen?.() ?? this.#describeLatest(), this.#problems()),
    )
  }

  /**
   * Like `until`, but inside of a wait that already has a time limit (`within`).
   *
   * @throws the signal's reason when aborted; any error of `look`
   */
  async next<T>(look: (hub: this) => T | undefined, signal: AbortSignal): Promise<T> {
    const now = look(this)
    if (now !== undefined) return now
    signal.throwIfAborted()
    const found = Promise.withResolvers<T>()
    const unsubscribe = this.subscribe(() => {
      try {
        const value = look(this)
        if (value !== undefined) found.resolve(value)
      } catch (error) {
        found.reject(error)
      }
    })
    const onAbort = (): void => found.reject(signal.reason)
    signal.addEventListener('abort', onAbort, { once: true })
    try {
      return await found.promise
    } finally {
      unsubscribe()
      signal.removeEventListener('abort', onAbort)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#listeners.clear()
    await Promise.all(Object.values(this.#watches).map((watch) => watch[Symbol.asyncDispose]()))
  }

  // Kind, path and form of the object belong together for each K.
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters
  async #startKind<K extends WatchedKind>(
    cluster: Cluster,
    kind: K,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const access = KINDS[kind]
    const options = {
      path: access.path(this.namespace),
      parse: access.parse,
      onSighting: (sighting: Sighting<WatchedObjects[K]>) => this.#tellSighting(kind, sighting),
      onProblem: (why: string | undefined) =>
        this.#tell({
          type: 'problem',
          kind,
          ...(why === undefined ? {} : { why }),
          atMs: performance.now(),
        }),
    }
    try {
      const watch = await poll(
        {
          what: `the first state of ${kind}s`,
          owner: 'watch hub',
          budget: 'apiAway',
          intervalMs: 250,
          signal,
        },
        async () => ({ done: true, value: await ObjectWatch.start(cluster, options) }),
      )
      Object.assign(this.#watches, { [kind]: watch })
    } catch (error) {
      if (refusalOf(error) === undefined) throw error
      this.#refused.set(kind, explainApiError(error))
    }
  }

  #watch<K extends WatchedKind>(kind: K): ObjectWatch<WatchedObjects[K]> {
    const watch = this.#watches[kind]
    if (watch) return watch
    const why = this.#refused.get(kind) ?? 'nobody asked for it'
    throw new InconclusiveError(`The cluster's ${kind}s are not watched: ${why}.`, {
      hint: `Give the credentials the verbs list and watch on ${KINDS[kind].path(this.namespace)}.`,
    })
  }

  #tellSighting<K extends WatchedKind>(kind: K, sighting: Sighting<WatchedObjects[K]>): void {
    if (sighting.kind === 'gap') {
      this.#tell({ type: 'gap', kind, why: sighting.why, atMs: sighting.atMs })
      return
    }
    const { object, afterGap, atMs } = sighting
    const before = sighting.kind === 'seen' ? sighting.before : object
    const isNew = before === undefined || before.metadata.uid !== object.metadata.uid
    const transition = {
      type: sighting.kind === 'gone' ? 'deleted' : isNew ? 'added' : 'changed',
      kind,
      object,
      ...(isNew ? {} : { before }),
      afterGap,
      atMs,
    }
    // The compiler can't see that kind and object belong together for every K.
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion
    const news = transition as unknown as AnyTransition
    this.#latest = news
    this.#tell(news)
  }

  #tell(news: HubNews): void {
    for (const listener of this.#listeners) listener(news)
  }

  #problems(): string[] {
    return WATCHED_KINDS.flatMap((kind) => {
      const why = this.#refused.get(kind) ?? this.#watches[kind]?.problem
      return why === undefined ? [] : [`${kind}s can't be seen: ${why}`]
    })
  }

  #describeLatest(): string {
    if (!this.#latest) return 'nothing since the watch began'
    const { kind, object, type, atMs } = this.#latest
    const agoMs = performance.now() - atMs
    return `${kind} ${object.metadata.name} ${type} ${(agoMs / 1000).toFixed(1)} s ago`
  }
}

function withProblems(seen: unknown, problems: readonly string[]): unknown {
  return problems.length === 0 ? seen : { seen, problems }
}
