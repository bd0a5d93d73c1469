import type { Entry } from './entries.ts'
import type { WatchHub } from './hub.ts'
import type { WatchedObjects } from './kinds.ts'

/** The kubelet's default. It renews the lease after a quarter of this time. */
const DEFAULT_LEASE_SECONDS = 40
/** The time after the end of a problem in which the missed renewals arrive. */
const AFTER_Problem_MS = 1000

/**
 * Notices kubelets that no longer renew their lease. Nothing changes in the API then, so this needs
 * a timer. The timer starts at the arrival of each renewal and uses this process's own clock, so
 * the nodes' clocks don't matter. A lease is lost when its whole duration has passed without a
 * renewal. (Kubernetes' controller waits for `--node-monitor-grace-period` instead, 50 s, and then
 * calls the node NotReady.)
 */
export class LeaseClock implements Disposable {
  readonly #hub: WatchHub
  readonly #write: (entry: Entry) => void
  readonly #timers = new Map<string, NodeJS.Timeout>()
  readonly #lost = new Set<string>()
  readonly #unsubscribe: () => void

  constructor(hub: WatchHub, write: (entry: Entry) => void) {
    this.#hub = hub
    this.#write = write
    for (const lease of hub.state('lease').values()) this.#renewed(lease)
    this.#unsubscribe = hub.subscribe((news) => {
      if (news.kind !== 'lease' || news.type === 'gap' || news.type === 'problem') return
      const { object, before, type } = news
      if (type === 'deleted') this.#forget(object.metadata.name)
      else if (!before || object.spec?.renewTime !== before.spec?.renewTime) this.#renewed(object)
    })
  }

  [Symbol.dispose](): void {
    this.#unsubscribe()
    for (const timer of this.#timers.values()) clearTimeout(timer)
  }

  #renewed(lease: WatchedObjects['lease']): void {
    const { name } = lease.metadata
    if (this.#lost.delete(name)) {
      this.#write({
        kind: 'lease.renewed',
        subject: `node/${name}`,
        text: `${name} renews its lease again`,
      })
    }
    this.#arm(lease, (lease.spec?.leaseDurationSeconds ?? DEFAULT_LEASE_SECONDS) * 1000)
  }

  #arm(lease: WatchedObjects['lease'], ms: number, wasBlind = false): void {
    const { name } = lease.metadata
    clearTimeout(this.#timers.get(name))
    const timer = setTimeout(() => {
      // While the watch doesn't work, nobody knows whether the lease was renewed.
      const isBlind = this.#hub.problem('lease') !== undefined
      if (isBlind || wasBlind) this.#arm(lease, AFTER_Problem_MS, isBlind)
      else this.#lose(lease)
    }, ms)
    timer.unref()
    this.#timers.set(name, timer)
  }

  #lose({ metadata: { name }, spec }: WatchedObjects['lease']): void {
    this.#lost.add(name)
    const seconds = spec?.leaseDurationSeconds ?? DEFAULT_LEASE_SECONDS
    this.#write({
      kind: 'lease.lost',
      subject: `node/${name}`,
      text: `${name} has not renewed its lease for ${seconds} s`,
      data: { renewTime: spec?.renewTime ?? null, seconds },
    })
  }

  #forget(name: string): void {
    clearTimeout(this.#timers.get(name))
    this.#timers.delete(name)
    this.#lost.delete(name)
  }
}
