import { setImmediate as nextTurn } from 'node:timers/promises'
import type {
  OperationAnswer,
  OperationRecord,
  PlannedOperation,
} from '../../../../base/model/operation.ts'
import { MOST_RATE_PER_CLIENT, podsFor } from '../../../../base/model/rate-limits.ts'
import { BackgroundLog } from '../../../../traffic/agent/remote/background-log.ts'
import { AgentFleet } from '../../../../traffic/agent/remote/fleet.ts'
import { ReceiptLog } from '../../../../traffic/agent/remote/receipt-log.ts'
import { RemoteAgent } from '../../../../traffic/agent/remote/remote-agent.ts'
import type { ClientsLoad } from '../clients-load.ts'
import { ClientsReads } from '../clients-reads.ts'
import { cpuMs, ModelAgent } from './model-agent.ts'
import { plainLoad, type PlainLoad } from './plain-load.ts'

/** A database. It returns undefined for an operation whose client dies before it has a record. */
export type Answer = (
  operation: PlannedOperation,
  zone: string,
  part: number,
) => (OperationAnswer & { readonly doneNs?: number }) | undefined

const LATENCY_NS = 1e5
const ACCESS = Object.create(null)

/**
 * The harness's side of a load on a virtual clock. The records reach it as the agents' reports, but nothing is
 * sent, so a load of millions takes seconds.
 */
export class ModelClients {
  readonly reads: ClientsReads
  readonly fleet: AgentFleet
  /** How long the harness would have waited for the last reads, with nothing to do. */
  idleMs = 0
  readonly #load: ClientsLoad
  readonly #answer: Answer
  readonly #pods: { agent: RemoteAgent; model: ModelAgent; isLost: false; loads: [] }[]
  readonly #chunksPerSecond: number
  #sendingMs = 0
  #nowNs = 0

  constructor(plain: PlainLoad, answer: Answer, hasOwnLoad = false) {
    const { zones, rate = 0, pods = podsFor(rate / (zones.length - 1)) } = plain
    this.#answer = answer
    // A real agent writes ten, which would only slow down the tests.
    this.#chunksPerSecond = rate > MOST_RATE_PER_CLIENT ? 10 : 1
    this.#load = plainLoad(plain, hasOwnLoad)
    const nowNs = (): number => this.#nowNs
    const logs = [new ReceiptLog(), new BackgroundLog()] as const
    this.#pods = zones.flatMap((zone) =>
      Array.from({ length: pods }, (_, part) => {
        const model = new ModelAgent(nowNs)
        const agent = new RemoteAgent({ zone, pod: `${zone}${part}`, part }, model, nowNs, ...logs)
        for (const ns of [0, 2 ** 50])
          agent.clocks.add([{ incarnation: 1, clockNs: ns, runNs: ns, uncertaintyNs: 0 }])
        agent.compareClocks = () => Promise.resolve()
        return { agent, model, isLost: false, loads: [] }
      }),
    )
    const fleet: AgentFleet = Reflect.construct(AgentFleet, [
      { runNowNs: nowNs },
      this.#pods,
      ...logs,
    ])
    Object.defineProperty(fleet, 'startRunNs', { value: 0 })
    const ownMs = (): number => cpuMs() - this.modelMs
    let startedMs = 0
    fleet.start = async () => void (startedMs = ownMs())
    fleet.allDone = async () => {
      const fromNs = this.#nowNs
      await this.#sendUntil(Math.max(...this.#pods.map(({ model }) => model.endNs)))
      this.idleMs += Math.max(0, (this.#nowNs - fromNs) / 1e6 - (ownMs() - startedMs))
    }
    this.fleet = fleet
    const database = { access: ACCESS, latestShare: 0 }
    const bundled = Object.assign(Object.create(null), hasOwnLoad && { load: 'load.ts' })
    this.reads = new ClientsReads({ fleet, load: this.#load, database, bundled, facts: {} }, nowNs)
  }

  /** The CPU time that the stand-ins for the agents and the database have taken. */
  get modelMs(): number {
    return this.#pods.reduce((sum, { model }) => sum + model.spentMs, this.#sendingMs)
  }

  get nowNs(): number {
    return this.#nowNs
  }

  /** Begins the load, or goes on with it. */
  async run(seconds: number): Promise<void> {
    if (this.#nowNs === 0) await this.fleet.load(this.#load.orders, ACCESS)
    await this.#sendUntil(this.#nowNs + seconds * 1e9)
  }

  /**
   * Lets the other zones carry these.
   *
   * @param isTold whether a pod, such as `b1`, gets the order
   */
  async takeOver(
    away: readonly string[],
    isTold: (pod: string) => boolean = () => true,
  ): Promise<void> {
    for (const agent of this.fleet.pods.filter(
      ({ zone, pod }) => !away.includes(zone) && isTold(pod),
    ))
      await agent.takeOver({ away, zonesCarried: 1 })
  }

  /** Goes on with a surge on top of the load. */
  async surge(zones: readonly string[], perSecond: number, seconds: number): Promise<void> {
    const [fromMs, durationMs] = [this.#nowNs / 1e6, seconds * 1000]
    const plan = this.#load.surges?.plan({ zones, perSecond, fromMs, durationMs })
    if (plan) await this.fleet.surge(plan, ACCESS)
    await this.run(seconds)
  }

  /** Ends the load, reads everything, and returns the history. */
  async stop(): Promise<OperationRecord[]> {
    await this.fleet.stop()
    await this.reads.readLogged()
    await this.reads.readBackground([])
    this.fleet[Symbol.dispose]()
    return this.reads.histories().flatMap(({ records }) => records)
  }

  async #sendUntil(endNs: number): Promise<void> {
    while (this.#nowNs < endNs) {
      const beganMs = cpuMs()
      for (let chunk = 0; chunk < this.#chunksPerSecond; chunk += 1) this.#sendChunk()
      this.#sendingMs += cpuMs() - beganMs
      for (const { agent } of this.#pods) await agent.readOn()
      await nextTurn()
    }
  }

  #sendChunk(): void {
    this.#nowNs += 1e9 / this.#chunksPerSecond
    const pods = this.#pods.map(({ agent, model }) => ({
      agent,
      model,
      records: Array<OperationRecord>(),
    }))
    const due = pods
      .flatMap((pod) => pod.model.due(this.#nowNs).map(([one, sender]) => ({ pod, one, sender })))
      .toSorted((a, b) => a.one.dueNs - b.one.dueNs)
    for (const { pod, one, sender } of due) {
      const { process, zone } = sender
      const answer = this.#answer(one, zone, pod.agent.part)
      const sent = { process, zone, sentNs: one.dueNs, doneNs: one.dueNs + LATENCY_NS }
      if (answer) pod.records.push(Object.assign(sent, one, answer))
    }
    for (const { model, records } of pods) model.keep(records)
  }
}
