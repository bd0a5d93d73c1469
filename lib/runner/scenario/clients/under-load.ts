import { z } from 'zod'
import { givenMs, type OptionsOf } from '../../../base/model/call-options.ts'
import { AvailabilityError } from '../../../base/model/errors.ts'
import { offTheClock } from '../../../base/std/deadline.ts'
import { timeLimitMs } from '../../worker/assertions/time-limit.ts'
import { watchCalls } from '../../worker/stray-calls.ts'
import { whileProgressing } from '../faults/progress.ts'
import { conclude } from '../checks.ts'
import { untilCarried } from './until-carried.ts'
import type { ScenarioContext } from '../context.ts'
import type { FaultState } from '../faults/fault-state.ts'
import type { FaultRecord } from '../faults/fault-record.ts'
import { awaitHealthy } from '../queries/database-expectations.ts'
import type { LoadNotes } from './checked-clients.ts'
import { HOLD_OPTIONS, type LoadParams } from './clients-options.ts'
import type { Clients } from './clients.ts'
import {
  chooseHoldTime,
  type Held,
  hold,
  type HoldTime,
  steadyUnderFaults,
  timeAfterReturn,
} from './hold.ts'
import { markersOf } from './client-markers.ts'
import { asksOfReturn, demandsOf } from '../../run/demands.ts'
import type { CatchUp } from '../../../base/model/catch-up.ts'
import { sparedZones } from './spared-zones.ts'
import { tellHold } from './record-load.ts'

/** Injects faults. It may check and heal them too. */
export type LoadBody = (clients: Clients) => Promise<unknown>

export const UNDER_LOAD_OPTIONS = {
  ...HOLD_OPTIONS,
  /** Runs right after the heal, and gets the running clients. Use it for an operator's steps, or for `toBeOnEveryReplica`. */
  afterHeal: z
    .custom<LoadBody>((value) => typeof value === 'function', 'expected a function')
    .optional(),
}
export type UnderLoadOptions = OptionsOf<typeof UNDER_LOAD_OPTIONS>

interface Fixture<Options> {
  readonly context: ScenarioContext
  clientsInEveryZone(options: Options): Promise<Clients>
  /** Idle clients of the database, if the fixture's own call an application. */
  clientsForMarkers?(): Promise<Clients>
}

/** Runs the body under steady load, holds and heals its faults, and waits until the database is healthy. */
export async function underLoad<Options extends LoadParams & UnderLoadOptions>(
  fixture: Fixture<NoInfer<Options>>,
  body: LoadBody,
  options: Options,
): Promise<Clients> {
  const time = await chooseHoldTime(fixture.context, options.holdSeconds)
  const clients = await fixture.clientsInEveryZone(withRoomFor(time, options))
  watchCalls(clients)
  using _returns = await watchReturns(fixture, clients)
  await new Load(clients, time, options).run(body)
  return clients
}

/** Has the servers watched as they return from the faults of this load. */
async function watchReturns<Options>(
  fixture: Fixture<Options>,
  clients: Clients,
): Promise<Disposable> {
  const { run, state, faultState } = clients.context
  const isAsked = asksOfReturn(demandsOf(run.options, state.file))
  const watch = new DisposableStack()
  // An outer load has begun already. An application needs no account of the database unless something is asked.
  if (faultState.returns ?? (fixture.clientsForMarkers && !isAsked)) return watch
  const markers = await markersOf((await fixture.clientsForMarkers?.()) ?? clients)
  faultState.returns = { markers: watch.use(markers) }
  watch.defer(() => (faultState.returns = undefined))
  return watch
}

/** Clients that end by themselves must not do so during the hold. */
function withRoomFor<Options extends LoadParams>({ ms }: HoldTime, options: Options): Options {
  const durationMs = givenMs(options.durationSeconds)
  if (durationMs === undefined) return options
  return { ...options, durationSeconds: (durationMs + ms) / 1000 }
}

/** The steps of one call of `underLoad`. */
class Load {
  readonly #clients: Clients
  readonly #time: HoldTime
  readonly #notes: LoadNotes
  readonly #afterHeal: LoadBody | undefined
  /** The load in whose body this one runs. */
  readonly #outer: FaultState['load']
  #faults: readonly FaultRecord[] = []

  constructor(
    clients: Clients,
    time: HoldTime,
    { downUntilHeal = false, waitSeconds, afterHeal }: UnderLoadOptions,
  ) {
    this.#clients = clients
    this.#time = time
    this.#afterHeal = afterHeal
    this.#outer = clients.context.faultState.load
    const waitMs = timeLimitMs('waitSeconds', waitSeconds, 'clientsSteady')
    this.#notes = { downUntilHeal, waitMs, holds: [] }
    clients.notes = this.#notes
  }

  async run(body: LoadBody): Promise<void> {
    const [clients, notes] = [this.#clients, this.#notes]
    const { control } = clients.context
    await clients.start()
    await untilCarried(clients, () => clients.untilSteady({ timeoutSeconds: notes.waitMs / 1000 }))
    this.#faults = await this.#faultsOf(body)
    notes.bodyEndedNs = clients.nowNs()
    const faults = leftOpen(this.#faults)
    await this.#holdAndHeal(faults)
    const wrong = await this.#recover(faults)
    await clients.stop()
    // Only a failure is evidence, so that a scenario without a matcher doesn't pass.
    if (wrong.length > 0)
      conclude(control, 'database is healthy', AvailabilityError, { wrong, summary: '' })
  }

  /** Runs the body. A heal that it calls waits for steady service, but not for the hold. */
  async #faultsOf(body: LoadBody): Promise<FaultRecord[]> {
    const { faultState } = this.#clients.context
    const [{ caused }, outer] = [faultState, this.#outer]
    const { length } = caused
    faultState.load = {
      holdMs: this.#time.ms,
      beforeHeal: () => Promise.all([outer?.beforeHeal(), this.#steady()]),
      afterHold: async (held) => {
        if (!this.#clients.isRunning) return
        await this.#endHold({
          ...held,
          isSteady: await steadyUnderFaults(this.#clients, this.#notes, true),
        })
      },
    }
    this.#notes.beforeEnd = async () => {
      const open = leftOpen(caused.slice(length))
      this.#markHeld(open)
      if (open.length > 0) await this.#hold()
    }
    try {
      await body(this.#clients)
    } finally {
      faultState.load = outer
      delete this.#notes.beforeEnd
      this.#markHeld(leftOpen(caused.slice(length)))
      for (const fault of caused.slice(length)) fault.holding ??= 'healed-by-body'
    }
    return caused.slice(length)
  }

  #markHeld(faults: readonly FaultRecord[]): void {
    const { isRunning, context } = this.#clients
    const held = this.#time.ms > (context.run.options.holdMs ?? Infinity) ? 'held-longer' : 'held'
    for (const fault of faults) fault.holding ??= isRunning ? held : 'no-clients'
  }

  async #holdAndHeal(faults: readonly FaultRecord[]): Promise<void> {
    const due = faults.filter(({ awaitsHeal }) => awaitsHeal).toReversed()
    for (const [at, fault] of due.entries()) {
      await (canBeHeld(faults) && at === 0 ? this.#hold() : this.#steady())
      await fault.seen?.handle.heal()
    }
  }

  /**
   * Runs `afterHeal`, and lets the database settle. If a check in `afterHeal` ends the load, it waits for that.
   *
   * @returns what is wrong with the database
   */
  async #recover(faults: readonly FaultRecord[]): Promise<readonly string[]> {
    let settled: Promise<readonly string[]> | undefined
    const settle = (): Promise<readonly string[]> => (settled ??= this.#settle(faults))
    this.#notes.beforeEnd = async () => void (await settle())
    await this.#afterHeal?.(this.#clients)
    return settle()
  }

  /** Waits until the database is healthy, and its service steady. */
  async #settle(faults: readonly FaultRecord[]): Promise<readonly string[]> {
    const clients = this.#clients
    let wrong = await this.#healthProblems()
    // Nothing can prolong a kill or a termination, but its harm may come just as late.
    if (faults.length > 0 && !canBeHeld(faults) && wrong.length === 0) {
      await this.#hold(timeAfterReturn(clients, this.#time))
      wrong = await this.#healthProblems()
    }
    if (wrong.length === 0) this.#notes.catchUps = await this.#catchUps()
    const zones = sparedZones(clients, 'now')
    // The body may have ended the load.
    if (clients.isRunning && zones.length > 0)
      await clients.untilSteady({ zones, timeoutSeconds: this.#notes.waitMs / 1000 })
    return wrong
  }

  async #catchUps(): Promise<CatchUp[]> {
    const found: (CatchUp | undefined)[] = []
    for (const { returning } of this.#faults) found.push(await returning?.caughtUp())
    return found.filter((one) => one !== undefined)
  }

  async #steady(): Promise<void> {
    if (this.#clients.isRunning) await steadyUnderFaults(this.#clients, this.#notes)
  }

  async #hold(time = this.#time): Promise<void> {
    const [clients, notes] = [this.#clients, this.#notes]
    if (!clients.isRunning) return
    const held = await hold(clients, time, notes)
    // The search comes after all holds, so that it hides no harm that they would have shown.
    const maySearch = held.isSteady && notes.downUntilHeal === false && !this.#outer
    const isSteady =
      maySearch && (await clients.searchHeadroom())
        ? await offTheClock(() => steadyUnderFaults(clients, notes, true))
        : held.isSteady
    await this.#endHold({ ...held, isSteady })
  }

  /** A hold prolongs the fault for every load that is running, and each must have lasted through it. */
  async #endHold(own: Omit<Held, 'untilMs'>): Promise<void> {
    const [clients, notes] = [this.#clients, this.#notes]
    await offTheClock(async () => this.#outer?.afterHold?.(own))
    const held = { ...own, untilMs: clients.context.run.timeline.nowMs() }
    notes.holds.push(held)
    // The timeline rounds its times, and this moment must lie before the heal.
    const atNs = clients.nowNs() - 1e6
    if (!held.isSteady) notes.gaveUp = { atNs, zones: sparedZones(clients, 'throughout') }
    clients.context.atEnd(async () => tellHold(clients, notes, held))
  }

  async #healthProblems(): Promise<readonly string[]> {
    const { context } = this.#clients
    // The database can't be healthy under a fault that began before this load.
    if (context.faultState.caused.some(({ awaitsHeal }) => awaitsHeal)) return []
    const text = 'wait until the database is healthy again'
    const { wrong } = await context.run.timeline.span('step', { text }, () =>
      whileProgressing(
        () => awaitHealthy(context),
        (found) => found.wrong.length === 0,
        () => this.#faults.map(({ returning }) => returning?.progress).join(),
      ),
    )
    const kills = this.#faults.flatMap(({ returning }) => returning?.probeKill ?? [])
    return wrong.length === 0
      ? []
      : [...wrong, ...kills.map(({ reason, fix }) => `${reason} ${fix}`)]
  }
}

function canBeHeld(faults: readonly FaultRecord[]): boolean {
  return faults.some((fault) => fault.canBeHeld)
}

/** The faults whose end the body has left to us. A deletion ends with the next heal. */
function leftOpen(faults: readonly FaultRecord[]): FaultRecord[] {
  const healsMs = faults.flatMap(({ healer, healBeganAtMs }) => (healer ? healBeganAtMs : []))
  return faults.filter(
    ({ awaitsHeal, beganAtMs }) => awaitsHeal || beganAtMs > Math.max(...healsMs),
  )
}
