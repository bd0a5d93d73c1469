import { NO_RECORD, type OperationRecord } from '../../lib/base/model/operation.ts'
import { NO_LOAD_FACTS } from '../../lib/base/model/rate.ts'
import { ClientsExpectations } from '../../lib/runner/scenario/clients/clients-expectations.ts'
import type { LoadParams } from '../../lib/runner/scenario/clients/clients-options.ts'
import { untilSteady } from '../../lib/runner/scenario/clients/clients-waits.ts'
import type { Clients } from '../../lib/runner/scenario/clients/clients.ts'
import { phasesOf } from '../../lib/runner/scenario/clients/phases.ts'
import {
  type LoadBody,
  underLoad,
  type UnderLoadOptions,
} from '../../lib/runner/scenario/clients/under-load.ts'
import { recordLoad } from '../../lib/runner/scenario/clients/record-load.ts'
import { found, record } from '../../lib/verdict/checkers/testing/records.ts'
import { TrialHistory } from '../../lib/verdict/trial/trial-history.ts'
import { standIn } from './made-up-cluster.ts'
import { play, type Stage } from './played-scenario.ts'
import type { FaultName } from '../../lib/base/model/built-in-faults.ts'

const ZONES = ['a', 'b']

/** How the made-up database behaves. */
export interface Model {
  /** @param age the seconds since the first fault began, which is not healed yet */
  readonly isDown?: (age: number, one: OperationRecord) => boolean
  readonly error?: string
  /** Set if a heal doesn't help. */
  readonly staysDown?: true
  /** Replicas show no write that was made during a fault, until its heal. */
  readonly lags?: true
  readonly losesWrites?: true
  readonly earlierWrites?: Clients['earlierWrites']
  /** Set if the clients' ten operations a second are a stated rate. */
  readonly isRateStated?: true
  /** Stands in for a search for headroom. */
  readonly onSearch?: () => Promise<void>
  /** Default: the database's clients. */
  readonly subject?: Clients['subject']
}

/** Clients that send five operations a second from each of two zones. */
class PlayedClients {
  readonly context
  readonly places
  readonly startedAtMs
  readonly clockUncertaintyNs = 0
  readonly readsMayLag = true
  readonly loadFacts
  readonly subject
  readonly dataName
  readonly checks: ClientsExpectations
  readonly earlierWrites
  records: OperationRecord[] = []
  notes: Clients['notes']
  readonly said = { claims: [] }
  lastReadsAtMs = Infinity
  readonly #sets = new Map<string, OperationRecord[]>()
  readonly #stage
  readonly #model
  readonly #durationNs

  constructor(stage: Stage, model: Model, { durationSeconds = 1800 }: LoadParams) {
    this.#stage = stage
    this.#model = model
    this.earlierWrites = model.earlierWrites
    this.loadFacts = { ...NO_LOAD_FACTS, ...(model.isRateStated && { statedRate: 10 }) }
    this.subject = model.subject ?? 'clients'
    this.dataName = this.subject === 'clients' ? 'zonefall' : undefined
    this.#durationNs = durationSeconds * 1e9
    this.context = stage.context
    this.startedAtMs = stage.timeline.nowMs()
    this.places = {
      agents: ZONES.map((zone) => ({ zone, node: `node-${zone}` })),
      healedBefore: stage.context.faultState.caused.filter(({ healer }) => healer),
    }
    this.checks = new ClientsExpectations(standIn(this))
  }

  get markerAgents(): Clients['markerAgents'] {
    const agents = ZONES.map((zone) => ({ zone, mark: this.#stage.mark }))
    return { agents, name: `${this.startedAtMs}`, dataName: 'zonefall' }
  }

  get isRunning() {
    return this.lastReadsAtMs === Infinity
  }

  async start() {
    this.context.control.load?.(() => recordLoad(standIn(this), !this.isRunning))
  }

  nowNs() {
    return (this.#stage.timeline.nowMs() - this.startedAtMs) * 1e6
  }

  phases(endsAtReturn = false) {
    // On the virtual clock, no time has passed since the last event.
    const untilMs = Math.min(this.lastReadsAtMs, this.#stage.timeline.nowMs() + 0.01)
    return phasesOf(this.#stage.events, { fromMs: this.startedAtMs, untilMs }, endsAtReturn)
  }

  untilSteady({ zones = ZONES, timeoutSeconds = 160 }) {
    if (!this.isRunning) throw new Error('Clients that have stopped are never served.')
    return untilSteady(this, { zones, of: undefined, limitMs: timeoutSeconds * 1000 })
  }

  async searchHeadroom() {
    this.recordsSoFar()
    await this.#model.onSearch?.()
    return this.#model.onSearch !== undefined
  }

  recordsSoFar() {
    const untilNs = this.isRunning ? Math.min(this.nowNs(), this.#durationNs) : 0
    while (this.records.length * 1e8 < untilNs) this.records.push(this.#next(this.records.length))
    return this.records
  }

  async stop() {
    if (!this.isRunning) return
    await this.notes?.beforeEnd?.()
    const sentNs = this.nowNs() + 1e9
    const all = this.recordsSoFar()
    this.lastReadsAtMs = this.#stage.timeline.nowMs()
    for (const [key, writes] of this.#sets) {
      const kept = idsOf(writes.slice(this.#model.losesWrites ? 1 : 0))
      all.push(
        record({
          kind: 'read-set',
          zone: 'b',
          key,
          latest: true,
          sentNs,
          doneNs: sentNs + 1,
          found: kept,
        }),
      )
    }
    this.records = new TrialHistory(all, true, false).marked(all)
  }

  #next(index: number): OperationRecord {
    const sentNs = index * 1e8
    const key = `k${index % 7}`
    const kind = index % 3 === 0 ? 'read-set' : 'insert'
    const one = record({ kind, index, key, zone: ZONES[index % 2]!, sentNs, doneNs: sentNs + 1e6 })
    const { isDown, staysDown, lags, error = 'refused' } = this.#model
    const atMs = this.startedAtMs + sentNs / 1e6
    const fault = this.context.faultState.caused.find(
      ({ beganAtMs, healedAtMs }) => beganAtMs <= atMs && (staysDown ?? atMs < healedAtMs),
    )
    const ageMs = atMs - (fault?.beganAtMs ?? atMs)
    const writes = this.#sets.get(key) ?? []
    const sent = kind === 'insert' ? { ...one, value: `${index}` } : one
    if (fault && isDown?.(ageMs / 1000, one))
      return { ...sent, outcome: error === NO_RECORD ? 'info' : 'fail', error }
    if (kind === 'read-set')
      return {
        ...one,
        found: idsOf(writes.filter((write) => !lags || write.sentNs < sentNs - ageMs * 1e6)),
      }
    this.#sets.set(key, [...writes, sent])
    return sent
  }
}

const idsOf = (writes: readonly OperationRecord[]) =>
  found(...writes.map(({ value = '' }) => value))

export type Options = Model & UnderLoadOptions & LoadParams

/** The real `underLoad`, with clients of a made-up database. */
export function load(stage: Stage, body: LoadBody, options: Options = {}): Promise<Clients> {
  const clientsInEveryZone = async (given: Options) =>
    standIn<Clients>(new PlayedClients(stage, options, given))
  const ofApplication = options.subject === 'application' && {
    clientsForMarkers: () => clientsInEveryZone({}),
  }
  return underLoad({ context: stage.context, clientsInEveryZone, ...ofApplication }, body, {
    waitSeconds: 20,
    ...options,
  })
}

export interface Case extends Options {
  readonly fault?: FaultName
  readonly run?: object
  readonly container?: object
  readonly before?: (stage: Stage) => Promise<unknown>
  readonly body?: (stage: Stage, clients: Clients) => Promise<unknown>
  readonly judge?: (checks: Clients['checks']) => Promise<unknown>
}

const available: NonNullable<Case['judge']> = (checks) =>
  checks.toHaveBeenAvailable({ maxOutageMs: 100_000 })
export const durable: typeof available = (checks) => checks.toHaveLostNothing()

export async function playLoad({ fault = 'cordon-zone', judge = available, ...given }: Case) {
  let clients: Clients | undefined
  const played = await play(async (stage) => {
    Object.assign(stage.context.run.options, given.run)
    stage.pods.get('db-1')?.spec?.containers.push({ name: 'db', ...given.container })
    await given.before?.(stage)
    clients = await load(
      stage,
      (own) => given.body?.(stage, own) ?? stage.inject(fault, 'a'),
      given,
    )
    await judge(clients.checks)
  })
  const lasted = played.faults.map(
    ({ beganAtMs, healing }) => healing && Math.floor((healing.atMs - beganAtMs) / 1000),
  )
  const ranFor = Math.floor(
    ((clients?.lastReadsAtMs ?? 0) - (played.faults[0]?.beganAtMs ?? 0)) / 1000,
  )
  return { ...played, lasted, ranFor, clients: clients! }
}

export const limited = (stage: Stage) => stage.inject('zone-outage', 'a', { limitSeconds: 70 })

export const losingVolume = (stage: Stage) => stage.inject('lose-volume', 'a')
