import type { TimelineEvent } from '../../../base/model/timeline.ts'
import { type Entry, entriesOf } from './entries.ts'
import type { HubNews, WatchHub } from './hub.ts'
import type { WatchedObjects } from './kinds.ts'
import { LeaseClock } from './lease-clock.ts'

/** A receiver of entries, such as the engine's timeline. */
export interface EntrySink {
  emit(event: Entry & Pick<TimelineEvent, 'source' | 'file'>): void
}

/**
 * Writes the hub's news into the timeline, from now until it is disposed of. Each entry gets the
 * time when the change was seen. Each kind of object needs only one recorder in a run, because a
 * second one would write everything twice.
 *
 * @param fileOf the scenario file that deploys to a namespace, if there are several
 */
export function recordTransitions(
  hub: WatchHub,
  sink: EntrySink,
  fileOf: (namespace: string) => string | undefined = () => undefined,
): Disposable {
  const claimants = new Claimants(hub)
  const write = (entry: Entry, namespace = ''): void => {
    const file = fileOf(namespace)
    sink.emit({ source: 'kubernetes', ...(file === undefined ? {} : { file }), ...entry })
  }
  const leases = hub.watches('lease') ? new LeaseClock(hub, write) : undefined
  const unsubscribe = hub.subscribe((news) => {
    const namespace = claimants.namespaceOf(news)
    for (const entry of entriesOf(news)) write(claimants.withClaim(entry), namespace)
  })
  for (const [kind, why] of hub.refused) {
    write({
      kind: 'watch.problem',
      subject: `watch/${kind}s`,
      text: `${kind}s can't be seen: ${why}`,
    })
  }
  return {
    [Symbol.dispose]: () => {
      unsubscribe()
      leases?.[Symbol.dispose]()
    },
  }
}

/**
 * Finds the namespace of an object. Volumes and their attachments belong to the namespace of their
 * claim.
 */
class Claimants {
  /**
   * Namespaces by the volume's name. They are kept, because a volume is deleted before the news
   * about its attachment arrives.
   */
  readonly #namespaces = new Map<string, string>()
  /** `shop/data-ledger-0` by the subject of the volume's attachments. */
  readonly #claims = new Map<string, string>()

  constructor(hub: WatchHub) {
    if (!hub.watches('volume')) return
    for (const volume of hub.state('volume').values()) this.#remember(volume)
  }

  namespaceOf(news: HubNews): string | undefined {
    if (news.type === 'gap' || news.type === 'problem') return undefined
    if (news.kind === 'volume') return this.#remember(news.object)
    if (news.kind === 'attachment') {
      return this.#namespaces.get(news.object.spec.source.persistentVolumeName ?? '')
    }
    return news.object.metadata.namespace
  }

  /** Adds the claim to an entry about an attachment, so that reports can say whose volume it is. */
  withClaim(entry: Entry): Entry {
    const claim = this.#claims.get(entry.subject ?? '')
    return claim === undefined ? entry : { ...entry, data: { ...entry.data, claim } }
  }

  #remember({ metadata, spec }: WatchedObjects['volume']): string | undefined {
    const { namespace, name } = spec?.claimRef ?? {}
    if (namespace === undefined) return undefined
    this.#namespaces.set(metadata.name, namespace)
    this.#claims.set(`attachment/${metadata.name}`, `${namespace}/${name}`)
    return namespace
  }
}
