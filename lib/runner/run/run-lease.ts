import { hostname, userInfo } from 'node:os'
import { type V1Lease, V1MicroTime, type V1Preconditions } from '@kubernetes/client-node'
import { type Cluster, orAbsent, statusOf } from '../../cluster/kube/client/cluster.ts'
import { CleanupError, PreflightError } from '../../base/model/errors.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import { inTime, poll, until } from '../../base/std/poll.ts'
import { identify, isAlive } from '../../base/std/process-identity.ts'
import { processTable } from '../../base/std/process-table.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { homeUid, unlessHomeIsGone } from './home-namespace.ts'

const PLACE = { namespace: CONSENT.namespace, name: 'run' } as const
const RENEW_EVERY_MS = 10_000

const STARTED_BY = 'zonefall.io/started-by'
const PROCESS = 'zonefall.io/process'
const ENDING = 'zonefall.io/ending'

/**
 * The Lease that lets only one run at a time use a cluster, from any machine. The supervisor renews
 * it. If it stops, another run can take over the cluster and undo the changes in the `RunRecord`.
 */
export class RunLease implements AsyncDisposable {
  readonly #cluster: Cluster
  #held: V1Lease | undefined
  /** UID of the namespace in which the Lease was taken. */
  #home: string | undefined
  #renewing: NodeJS.Timeout | undefined
  /** Versions of Leases with a dead holder, so that `take` doesn't wait again after `check`. */
  readonly #dead = new Set<string>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /**
   * Checks that no other run uses the cluster. Changes nothing.
   *
   * @throws PreflightError that names the other run
   */
  async check(signal?: AbortSignal): Promise<void> {
    await this.#readDead(signal)
  }

  /** Waits while the Lease belongs to a run that was told to stop, and is undoing its changes. */
  async awaitEnding(tell: (text: string) => void, signal?: AbortSignal): Promise<void> {
    const isEnding = (lease: V1Lease): boolean => lease.metadata?.annotations?.[ENDING] === 'true'
    const first = await this.#read()
    if (!first || !isEnding(first) || isAliveHere(first) === false) return
    tell(`Waiting for ${holderOf(first)}, which is ending.`)
    await inTime(
      until(
        { what: `the end of ${holderOf(first)}`, budget: 'runEnds', intervalMs: 1000, signal },
        async () => {
          const lease = await this.#read()
          if (!lease || !isEnding(lease)) return true
          if (await this.#isAlive(lease, signal)) return 'it is still active'
          this.#dead.add(lease.metadata?.resourceVersion ?? '')
          return true
        },
      ),
    )
  }

  /**
   * Takes the Lease and renews it until `release`.
   *
   * @param what the holder: `run 20261121-063012-k3f9`
   * @param onLost called if another run has taken over, because this process didn't renew in time
   * @param signal once it is aborted, the Lease says that its holder is ending
   * @throws PreflightError that names the other run
   */
  async take(what: string, onLost: (error: Error) => void, signal?: AbortSignal): Promise<void> {
    this.#home = await homeUid(this.#cluster)
    while (!this.#held) {
      const dead = await this.#readDead(signal)
      try {
        // A new Lease has another uid, so the old holder can neither renew it nor release it.
        const { uid = '', resourceVersion = '' } = dead?.metadata ?? {}
        if (dead) await this.#delete({ uid, resourceVersion })
        this.#held = await this.#cluster.coordination.createNamespacedLease({
          namespace: PLACE.namespace,
          body: newLease(what),
        })
      } catch (error) {
        // Another run was faster.
        if (statusOf(error) !== 409) throw error
      }
    }
    const renew = (): void => {
      this.#renew(signal?.aborted === true).catch((error: unknown) => {
        // After any other error, the next renewal tries again.
        if (!(error instanceof CleanupError)) return
        clearInterval(this.#renewing)
        this.#held = undefined
        onLost(error)
      })
    }
    signal?.addEventListener('abort', renew, { once: true })
    this.#renewing = setInterval(renew, RENEW_EVERY_MS)
    this.#renewing.unref()
  }

  /** Gives the Lease back, if this process holds it. Never throws. */
  async release(): Promise<void> {
    clearInterval(this.#renewing)
    const { uid } = this.#held?.metadata ?? {}
    this.#held = undefined
    if (uid === undefined) return
    // It does no harm if the Lease stays: nobody renews it, so the next run takes over.
    await this.#delete({ uid }).catch(() => undefined)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release()
  }

  /** @throws CleanupError if another run has taken over */
  async #renew(isEnding: boolean): Promise<void> {
    const held = this.#held
    if (!held) return
    let renewed: V1Lease | undefined
    try {
      const spec = Object.assign({}, held.spec, { renewTime: new V1MicroTime() })
      const annotations = { ...held.metadata?.annotations, ...(isEnding && { [ENDING]: 'true' }) }
      const metadata = Object.assign({}, held.metadata, { annotations })
      renewed = await this.#cluster.coordination.replaceNamespacedLease({
        ...PLACE,
        body: Object.assign({}, held, { metadata, spec }),
      })
    } catch (error) {
      if (![404, 409].includes(statusOf(error) ?? 0)) throw error
      // An earlier renewal may have succeeded although its answer was lost.
      renewed = await this.#read()
    }
    const isOwn = processOf(renewed) === processOf(held)
    // The run's record went with the namespace, so nobody else can undo its changes.
    if (!isOwn && (await homeUid(this.#cluster)) !== this.#home) return
    // `release` may have been called in the meantime.
    if (this.#held !== held) return
    if (!isOwn) throw lost(held, renewed)
    this.#held = renewed
  }

  async #delete(preconditions: V1Preconditions): Promise<void> {
    await orAbsent(
      this.#cluster.coordination.deleteNamespacedLease({ ...PLACE, body: { preconditions } }),
    )
  }

  /**
   * The Lease of a dead run; undefined if there is no Lease.
   *
   * @throws PreflightError if the run is alive
   */
  async #readDead(signal: AbortSignal | undefined): Promise<V1Lease | undefined> {
    const lease = await this.#read()
    if (!lease) return undefined
    const version = lease.metadata?.resourceVersion ?? ''
    if (this.#dead.has(version)) return lease
    if (await this.#isAlive(lease, signal)) throw inUse(lease)
    this.#dead.add(version)
    return lease
  }

  #read(): Promise<V1Lease | undefined> {
    const reading = orAbsent(this.#cluster.coordination.readNamespacedLease(PLACE))
    return unlessHomeIsGone(this.#cluster, reading)
  }

  /**
   * Looks for the process if it is on this machine. On another machine, it is alive if it renews
   * the Lease. The time in the Lease doesn't help, because the clocks of two machines may differ.
   */
  async #isAlive(lease: V1Lease, signal: AbortSignal | undefined): Promise<boolean> {
    const here = isAliveHere(lease)
    if (here !== undefined) return here
    const { renewTime } = lease.spec ?? {}
    const isRenewed = await inTime(
      poll(
        {
          what: `a sign of life of ${lease.spec?.holderIdentity}`,
          budget: 'leaseRenewed',
          intervalMs: 1000,
          signal,
        },
        async () => {
          const now = await this.#read()
          if (!now) return { done: true, value: false }
          return String(now.spec?.renewTime) === String(renewTime)
            ? { done: false, seen: `not renewed since ${String(renewTime)}` }
            : { done: true, value: true }
        },
      ),
    )
    return isRenewed ?? false
  }
}

function newLease(what: string): V1Lease {
  const now = new V1MicroTime()
  return {
    metadata: {
      ...PLACE,
      annotations: {
        [STARTED_BY]: `${userInfo().username}@${hostname()}`,
        [PROCESS]: ownProcess(),
      },
    },
    spec: {
      holderIdentity: what,
      leaseDurationSeconds: BUDGETS.leaseRenewed / 1000,
      acquireTime: now,
      renewTime: now,
    },
  }
}

/**
 * `pid startTicks bootId pidNamespace`. Two containers of a machine can have processes with the
 * same pid.
 */
function ownProcess(): string {
  const { pid, startTicks, bootId } = identify() ?? {}
  return [pid, startTicks, bootId, processTable.pidNamespace()].join(' ')
}

function processOf(lease: V1Lease | undefined): string {
  return lease?.metadata?.annotations?.[PROCESS] ?? ''
}

/** Undefined if the process is on another machine or in another container. */
function isAliveHere(lease: V1Lease): boolean | undefined {
  const [pid, startTicks = '', ...place] = processOf(lease).split(' ')
  const [, , ...here] = ownProcess().split(' ')
  // Without a boot id, two machines look the same.
  if (here[0] === '' || place.join(' ') !== here.join(' ')) return undefined
  return isAlive({ pid: Number(pid), startTicks, bootId: place[0] ?? '' })
}

function inUse(lease: V1Lease): PreflightError {
  return new PreflightError(`Another run uses the cluster: ${holderOf(lease)}.`, {
    hint: 'Wait until it ends, or press Ctrl-C in the terminal where it runs.',
  })
}

/** `run 20261121-063012-k3f9, started by anna@laptop at 2026-11-21T06:30Z` */
function holderOf({ metadata, spec }: V1Lease): string {
  const { holderIdentity: what = 'another run', acquireTime } = spec ?? {}
  const by = metadata?.annotations?.[STARTED_BY]
  // client-node 2.0 declares these times as dates, but returns text.
  const at = acquireTime && ` at ${new Date(acquireTime).toISOString().slice(0, 16)}Z`
  return `${what}${by === undefined ? '' : `, started by ${by}${at ?? ''}`}`
}

function lost({ spec }: V1Lease, taker: V1Lease | undefined): CleanupError {
  return new CleanupError(
    `Stopped ${spec?.holderIdentity} at once, because ${taker ? holderOf(taker) : 'another run'} has taken over the cluster. This process had not renewed its Lease for ${BUDGETS.leaseRenewed / 1000} s.`,
    { hint: 'To see whether anything is left: npx zonefall cleanup --audit' },
  )
}
