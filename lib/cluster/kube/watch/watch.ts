import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { BUDGETS } from '../../../base/std/budgets.ts'
import { type Cluster, explainApiError, statusOf } from '../client/cluster.ts'
import { PAGE_SIZE } from '../client/lists.ts'
import { SilenceAlarm } from './silence.ts'
import { WatchConnection } from './watch-connection.ts'

/** The fields that every watched object has. */
export interface Watchable {
  readonly metadata: {
    readonly name: string
    readonly uid: string
    readonly resourceVersion: string
  }
}

/** News from a watch. `atMs` is the `performance.now()` of its arrival. */
export type Sighting<T> =
  | {
      readonly kind: 'seen'
      readonly object: T
      /** The previous state of the object; undefined if it is new. */
      readonly before: T | undefined
      /** Whether this is the state after a gap. Other states may have been missed. */
      readonly afterGap: boolean
      readonly atMs: number
    }
  | {
      readonly kind: 'gone'
      /** The last state of the object. */
      readonly object: T
      readonly afterGap: boolean
      readonly atMs: number
    }
  /** History was missed. The present state follows. Some objects may have come and gone unseen. */
  | { readonly kind: 'gap'; readonly atMs: number; readonly why: string }

export interface WatchOptions<T extends Watchable> {
  /** `/api/v1/namespaces/default/pods` */
  readonly path: string
  /** Converts an object from the API server to a known type. */
  readonly parse: (object: unknown) => T
  readonly onSighting: (sighting: Sighting<T>) => void
  /**
   * Called with the reason when the watch stops working, and with undefined when it works again.
   */
  readonly onProblem: (problem: string | undefined, error?: unknown) => void
}

/**
 * The time after which the server must end each watch. The next watch continues from the last
 * version seen. Every watch therefore gives a sign within this time, at least its end. A watch that
 * doesn't is dead, whatever stands between it and the server. Two seconds before the end the server
 * sends a bookmark with the version to continue from (Kubernetes: `cacheWatcher.nextBookmarkTime`).
 */
const WATCH_SECONDS = 3
/** The time without any data, connecting included, after which a connection is given up. */
const SILENCE_MS = 4500
const MAX_RETRY_MS = 250

const listSchema = z.looseObject({
  metadata: z.looseObject({ resourceVersion: z.string(), continue: z.string().default('') }),
  items: z.array(z.unknown()),
})
const lineSchema = z.looseObject({
  type: z.string(),
  object: z.looseObject({
    metadata: z.looseObject({ resourceVersion: z.string().optional() }).optional(),
    code: z.number().optional(),
    message: z.string().optional(),
  }),
})

/**
 * Follows the objects of one path without missing a change. It reads a list, and then starts
 * watches that continue from the last version seen, also after a broken or silent connection. If
 * the API server no longer has that version, it reports a `gap`, and then the differences from the
 * previous state.
 */
export class ObjectWatch<T extends Watchable> implements AsyncDisposable {
  readonly #options: WatchOptions<T>
  readonly #connection: WatchConnection
  readonly #stop = new AbortController()
  readonly #objects = new Map<string, T>()
  #attempt = new AbortController()
  /** The version to continue from; undefined if the state must be listed again. */
  #version: string | undefined
  #problem: string | undefined
  #running: Promise<void> = Promise.resolve()

  /**
   * Starts watching, and resolves when the first state is known. The first state is not reported.
   *
   * @throws TransientApiError when there is no answer; ApiError when it is a refusal
   */
  static async start<T extends Watchable>(
    cluster: Cluster,
    options: WatchOptions<T>,
  ): Promise<ObjectWatch<T>> {
    const watch = new ObjectWatch(cluster, options)
    try {
      for (const object of await watch.#list()) watch.#objects.set(object.metadata.name, object)
    } catch (error) {
      await watch.#connection.reset()
      throw error
    }
    watch.#running = watch.#follow()
    return watch
  }

  /** Reports the changes after a version of the list. `objects` has only those that have changed. */
  static from<T extends Watchable>(
    cluster: Cluster,
    version: string,
    options: WatchOptions<T>,
  ): ObjectWatch<T> {
    const watch = new ObjectWatch(cluster, options)
    watch.#version = version
    watch.#running = watch.#follow()
    return watch
  }

  private constructor(cluster: Cluster, options: WatchOptions<T>) {
    this.#options = options
    this.#connection = new WatchConnection(cluster)
  }

  /** The last known objects, by name. */
  get objects(): ReadonlyMap<string, T> {
    return this.#objects
  }

  /** All changes up to this version have been reported. */
  get version(): string | undefined {
    return this.#version
  }

  /** The reason why the watch doesn't work at the moment; undefined while it works. */
  get problem(): string | undefined {
    return this.#problem
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    this.#attempt.abort()
    await this.#running
    await this.#connection[Symbol.asyncDispose]()
  }

  async #follow(): Promise<void> {
    const { signal } = this.#stop
    let failures = 0
    while (!signal.aborted) {
      let served = false
      try {
        if (this.#version === undefined) this.#tellDifference(await this.#list())
        await this.#watchOnce(() => {
          served = true
          this.#setProblem(undefined)
        })
        failures = 0
      } catch (error) {
        if (signal.aborted) return
        if (isGone(error)) {
          this.#version = undefined
          this.#tell({ kind: 'gap', atMs: performance.now(), why: 'history was compacted' })
          continue
        }
        this.#setProblem(explainApiError(error), error)
        failures = served ? 0 : failures + 1
        await this.#connection.reset()
        // The first retry comes at once, because most connections can be made again.
        const pauseMs = failures === 0 ? 0 : Math.min(MAX_RETRY_MS, 5 * 2 ** failures)
        if (pauseMs > 0) await delay(pauseMs, undefined, { signal }).catch(() => undefined)
      }
    }
  }

  /** Lists the present objects, and remembers the version to continue from. */
  async #list(): Promise<T[]> {
    const { signal } = this.#begin()
    const objects: T[] = []
    for (let next = ''; ;) {
      const response = await this.#connection.get(
        this.#options.path,
        { limit: String(PAGE_SIZE), ...(next && { continue: next }) },
        AbortSignal.any([signal, AbortSignal.timeout(BUDGETS.apiCall)]),
      )
      const { items, metadata } = listSchema.parse(JSON.parse(await response.body.text()))
      objects.push(...items.map((item) => this.#options.parse(item)))
      next = metadata.continue
      if (next !== '') continue
      this.#version = metadata.resourceVersion
      return objects
    }
  }

  /** Runs one watch until the server ends it. */
  async #watchOnce(onServed: () => void): Promise<void> {
    const attempt = this.#begin()
    using alarm = new SilenceAlarm(SILENCE_MS, () =>
      attempt.abort(new Error(`the watch was silent for ${SILENCE_MS / 1000} s`)),
    )
    try {
      const response = await this.#connection.get(
        this.#options.path,
        {
          watch: 'true',
          resourceVersion: this.#version ?? '',
          allowWatchBookmarks: 'true',
          timeoutSeconds: String(WATCH_SECONDS),
        },
        attempt.signal,
      )
      alarm.heard()
      onServed()
      const stream = response.body.stream()
      if (!stream) return
      for await (const line of linesOf(stream, () => alarm.heard())) this.#take(line)
    } catch (error) {
      attempt.signal.throwIfAborted()
      throw error
    }
  }

  #begin(): AbortController {
    this.#attempt = new AbortController()
    if (this.#stop.signal.aborted) this.#attempt.abort()
    return this.#attempt
  }

  #take(line: string): void {
    const { type, object } = lineSchema.parse(JSON.parse(line))
    if (type === 'ERROR') throw new WatchError(object.message ?? 'no reason', object.code)
    if (type !== 'BOOKMARK') {
      this.#note(type === 'DELETED' ? 'gone' : 'seen', this.#options.parse(object), false)
    }
    this.#version = object.metadata?.resourceVersion ?? this.#version
  }

  #note(kind: 'seen' | 'gone', object: T, afterGap: boolean): void {
    const { name } = object.metadata
    const before = this.#objects.get(name)
    const atMs = performance.now()
    if (kind === 'gone') {
      this.#objects.delete(name)
      this.#tell({ kind, object, afterGap, atMs })
    } else {
      this.#objects.set(name, object)
      this.#tell({ kind, object, before, afterGap, atMs })
    }
  }

  #tellDifference(now: readonly T[]): void {
    const present = new Map(now.map(({ metadata }) => [metadata.name, metadata.uid]))
    for (const object of this.#objects.values()) {
      const { name, uid } = object.metadata
      // A new object may have the same name.
      if (present.get(name) !== uid) this.#note('gone', object, true)
    }
    for (const object of now) {
      const { name, resourceVersion } = object.metadata
      if (this.#objects.get(name)?.metadata.resourceVersion === resourceVersion) continue
      this.#note('seen', object, true)
    }
  }

  #setProblem(problem: string | undefined, error?: unknown): void {
    if (this.#problem === problem) return
    this.#problem = problem
    if (!this.#stop.signal.aborted) this.#options.onProblem(problem, error)
  }

  #tell(sighting: Sighting<T>): void {
    if (!this.#stop.signal.aborted) this.#options.onSighting(sighting)
  }
}

/** The API server ended a watch with this error. */
class WatchError extends Error {
  readonly code: number | undefined

  constructor(why: string, code: number | undefined) {
    super(`the API server ended the watch: ${why}`)
    this.code = code
  }
}

function isGone(error: unknown): boolean {
  return statusOf(error) === 410 || (error instanceof WatchError && error.code === 410)
}

/**
 * The lines of a stream of text, as they arrive. The text after the last line break is dropped,
 * because a broken stream ends with half a line.
 *
 * @param onChunk called whenever something arrives, even if it is less than a line
 * @throws the stream's error when it breaks
 */
export async function* linesOf(
  stream: AsyncIterable<Uint8Array>,
  onChunk: () => void,
): AsyncGenerator<string> {
  const decoder = new TextDecoder()
  let rest = ''
  for await (const chunk of stream) {
    onChunk()
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) if (line !== '') yield line
  }
}
