import { z } from 'zod'
import { setTimeout as delay } from 'node:timers/promises'
import { mysqlDriver } from './driver/mysql-driver.ts'
import { PodConnection } from '../sql/pod-connection.ts'
import { setSemisyncTimeout } from './driver/semisync.ts'
import { AvailabilityError, DataLossError, InconclusiveError } from '../../base/model/errors.ts'
import { Expectations, type Findings } from '../../runner/scenario/checks.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import type { PodHandle } from '../../runner/scenario/pods/pod-handle.ts'
import { pollOrLast } from '../../base/std/poll.ts'
import { connectionWith } from './connections.ts'
import { type ProtectionReading, readProtection } from './read-protection.ts'
import { withOptions } from '../../base/model/call-options.ts'

const LOOK_EVERY_MS = 250

/**
 * Records how the commits of a primary wait for a replica, from `watch` on. It asks again and again
 * on its own connection, until the primary doesn't answer any more. The record therefore covers the
 * time until the primary is lost.
 */
export class Protection {
  readonly context: ScenarioContext
  readonly primary: PodHandle
  readonly first: ProtectionReading
  /** The last reading that was answered. */
  last: ProtectionReading
  /**
   * The last reading in which no commit was waiting. A commit that began to wait later has not
   * waited long.
   */
  lastIdle: ProtectionReading | undefined
  readonly #connection: PodConnection
  #looking: Promise<void> | undefined
  #isStopped = false

  /** @throws InconclusiveError if commits don't wait for a replica at the start */
  static async watch(context: ScenarioContext, primary: PodHandle): Promise<Protection> {
    const { deployment, name, placement } = primary
    const { namespace, port } = deployment.workload
    const connection = await PodConnection.open(
      mysqlDriver,
      context.run.cluster,
      { namespace, pod: name, uid: placement.uid, port },
      await deployment.login(),
    )
    context.atEnd(() => connection[Symbol.asyncDispose]())
    const first = await readProtection(connection)
    if (!first.isOn || first.replicas === 0 || first.waitPoint !== 'AFTER_SYNC') {
      throw new InconclusiveError(`Commits of ${name} wait for no replica.`, {
        hint: 'Does SHOW STATUS LIKE "Rpl_semi_sync%" say ON, with a client, and AFTER_SYNC?',
        evidence: { ...first },
      })
    }
    const protection = new Protection(context, primary, connection, first)
    protection.#looking = protection.#look()
    return protection
  }

  private constructor(
    context: ScenarioContext,
    primary: PodHandle,
    connection: PodConnection,
    first: ProtectionReading,
  ) {
    this.context = context
    this.primary = primary
    this.#connection = connection
    this.first = first
    this.last = first
  }

  /** Ends the watch, and waits for the last reading. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#looking
  }

  async #look(): Promise<void> {
    while (!this.#isStopped && !this.#connection.isDestroyed) {
      const reading = await readProtection(this.#connection).catch(silence)
      if (!reading) return
      this.last = reading
      if (reading.waiting === 0) this.lastIdle = reading
      await delay(LOOK_EVERY_MS)
    }
  }

  /** The checks that `expect()` offers. */
  get checks(): ProtectionExpectations {
    return new ProtectionExpectations(this)
  }
}

/**
 * Sets how long commits wait for a replica, until the primary's restart. The time must be long
 * enough for a fault to hit a waiting commit.
 */
export async function waitForReplica(
  context: ScenarioContext,
  { deployment, name }: PodHandle,
  timeoutMs: number,
): Promise<void> {
  const primary = await connectionWith(context, deployment, name)
  await context.change(deployment, `have commits of ${name} wait ${timeoutMs / 1000} s`, () =>
    setSemisyncTimeout(primary, timeoutMs),
  )
}

/** Ignores a missing answer, because a lost server gives none. Any other error is a defect. */
function silence(error: unknown): undefined {
  if (error instanceof InconclusiveError) return undefined
  throw error
}

/** Checks of `mysql.watchProtection(primary)`. */
class ProtectionExpectations extends Expectations {
  readonly #protection: Protection

  constructor(protection: Protection) {
    super(protection.context, `pod/${protection.primary.name}`)
    this.#protection = protection
    withOptions(this, { toHaveHeldUntil: [0, { stoodStillAtMs: z.number() }] })
  }

  /**
   * Until the server stopped, a replica had every acknowledged commit; see `heldFindings`.
   *
   * @param stoodStillAtMs by `performance.now()`
   */
  async toHaveHeldUntil({ stoodStillAtMs }: { readonly stoodStillAtMs: number }): Promise<void> {
    const step = 'its commits were all protected'
    await this.check(['commits are protected', step], DataLossError, async () => {
      const { first, last, lastIdle = first } = await this.#stopped()
      return heldFindings({ first, last, lastIdle }, stoodStillAtMs)
    })
  }

  /**
   * Commits no longer wait for a replica: they are acknowledged while only the primary has them.
   */
  async toHaveLapsed(): Promise<void> {
    await this.check(['protection lapsed', 'its commits lapsed'], AvailabilityError, async () =>
      lapsedFindings(await this.#stopped()),
    )
  }

  /** Commits wait for a replica again once one is back, without help. */
  async toHoldAgain(): Promise<void> {
    const step = 'its commits hold again'
    await this.check(['protection holds again', step], AvailabilityError, async () => {
      const { context, primary } = this.#protection
      const isHeld = ({ isOn, replicas }: ProtectionReading): boolean => isOn && replicas > 0
      const seen = await pollOrLast(
        { what: 'commits to wait for a replica', budget: 'replicaCatchesUp', intervalMs: 1000 },
        async () => readProtection(await connectionWith(context, primary.deployment, primary.name)),
        isHeld,
      )
      return {
        wrong: isHeld(seen) ? [] : ['The replica is back, and commits wait for none.'],
        summary: `Commits wait for ${seen.replicas} replica again.`,
        data: { seen },
      }
    })
  }

  async #stopped(): Promise<Protection> {
    await this.#protection.stop()
    return this.#protection
  }
}

/** The readings of a primary's protection. */
interface Readings {
  readonly first: ProtectionReading
  readonly last: ProtectionReading
  /** The last reading in which no commit was waiting. */
  readonly lastIdle: ProtectionReading
}

/**
 * Checks that every commit was protected until a server was paused. A commit waits for its replica
 * for a limited time. If no commit was waiting at the last idle reading, and that reading is not
 * older than the limit, then no commit was given up since.
 *
 * @param stoodStillAtMs by `performance.now()`
 */
export function heldFindings(readings: Readings, stoodStillAtMs: number): Findings {
  const { first, last, lastIdle } = readings
  const unprotected = last.unprotected - first.unprotected
  const acknowledged = last.protected - first.protected
  const sinceIdleMs = Math.round(stoodStillAtMs - lastIdle.askedAtMs)
  return {
    wrong:
      unprotected > 0
        ? [`Commits were acknowledged that no replica had, ${inGroups(unprotected)}.`]
        : [],
    unknown: [
      ...(last.isOn ? [] : ['In the end commits waited for no replica.']),
      ...(acknowledged > 0 ? [] : ['Nothing was committed.']),
      ...(sinceIdleMs < first.timeoutMs
        ? []
        : [`For ${sinceIdleMs} ms nobody knows whether a commit was given up.`]),
    ],
    summary:
      `Commits waited for a replica, ${inGroups(acknowledged)}, and none was given up: the last look was ` +
      `${sinceIdleMs} ms before the server stood still.`,
    data: { first, last, sinceIdleMs },
  }
}

/** Checks that commits were given up. Only the primary then has the acknowledged rows. */
export function lapsedFindings({ first, last }: Omit<Readings, 'lastIdle'>): Findings {
  const unprotected = last.unprotected - first.unprotected
  return {
    wrong: [
      ...(last.isOn ? ['Commits are said to wait for a replica still.'] : []),
      ...(unprotected > 0 ? [] : ['No commit was acknowledged without a replica.']),
    ],
    summary:
      `After ${first.timeoutMs / 1000} s without a replica commits went on unprotected, ` +
      `${inGroups(unprotected)} by the last look.`,
    data: { first, last, unprotected },
  }
}

/** A number of groups. The server counts commits that it makes together as one. */
function inGroups(count: number): string {
  return `in ${count} ${count === 1 ? 'group' : 'groups'}`
}
