import { setImmediate as nextTurn } from 'node:timers/promises'
import type {
  OperationAnswer,
  OperationRecord,
  PlannedOperation,
} from '../../../../base/model/operation.ts'
import type { AgentStatus } from '../../../../traffic/agent/protocol.ts'
import { AgentFleet } from '../../../../traffic/agent/remote/fleet.ts'
import { ReceiptLog } from '../../../../traffic/agent/remote/receipt-log.ts'
import { RemoteAgent } from '../../../../traffic/agent/remote/remote-agent.ts'
import {
  agendaOf,
  operationsOf,
  type Orders,
  ordersOf,
} from '../../../../traffic/workloads/agenda.ts'
import type { ClientsLoad } from '../clients-load.ts'
import { ClientsReads } from '../clients-reads.ts'
import { plainLoad, type PlainLoad } from './plain-load.ts'

/** A database. It returns undefined for an operation whose client dies before it has a record. */
export type Answer = (operation: PlannedOperation, zone: string) => OperationAnswer | undefined

const LATENCY_NS = 1e5

/**
 * The harness's side of a load on a virtual clock. The records reach it as the agents' reports, but nothing is
 * sent, so a load of millions takes seconds.
 */
export class ModelClients {
  readonly reads: ClientsReads
  /** The time that the stand-ins for the agents and the database have taken. */
  modelMs = 0
  readonly #load: ClientsLoad
  readonly #answer: Answer
  readonly #members: { agent: RemoteAgent; isLost: false; loads: object[] }[]
  #nowNs = 0

  constructor(plain: PlainLoad, answer: Answer, hasOwnLoad = false) {
    this.#answer = answer
    this.#load = plainLoad(plain, hasOwnLoad)
    const transport = {
      name: 'proxy',
      call: () => Promise.reject(new Error('unused')),
      close: () => undefined,
    } as const
    const nowNs = (): number => this.#nowNs
    this.#members = plain.zones.map((zone) => {
      const agent = new RemoteAgent({ zone, pod: zone }, transport, nowNs)
      for (const ns of [0, 2 ** 50])
        agent.clocks.add([{ incarnation: 1, clockNs: ns, runNs: ns, uncertaintyNs: 0 }])
      return { agent, isLost: false, loads: [] }
    })
    const fleet: AgentFleet = Reflect.construct(AgentFleet, [
      { runNowNs: nowNs },
      this.#members,
      new ReceiptLog(),
    ])
    const idle = (): Promise<void> => Promise.resolve()
    Object.defineProperty(fleet, 'startRunNs', { value: 0 })
    Object.assign(fleet, {
      start: idle,
      allDone: idle,
      stop: idle,
      passReceipts: idle,
      lendReceipts: idle,
    })
    fleet.load = async (orders) => this.#send(orders, Infinity)
    const database = { access: Object.create(null), latestShare: 0 }
    const bundled = Object.assign(Object.create(null), hasOwnLoad && { load: 'load.ts' })
    this.reads = new ClientsReads({ fleet, load: this.#load, database, bundled, facts: {} }, nowNs)
  }

  run(seconds: number): Promise<void> {
    return this.#send(this.#load.orders, seconds * 1e9)
  }

  /** Sends a surge alone, after the load. */
  async surge(zones: readonly string[], perSecond: number, seconds: number): Promise<void> {
    const [fromMs, durationMs] = [this.#nowNs / 1e6, seconds * 1000]
    const plan = this.#load.surges?.plan({ zones, perSecond, fromMs, durationMs })
    await this.#send(plan ? ordersOf(plan) : [], Infinity)
  }

  /** Reads everything, and returns the history. */
  async stop(): Promise<OperationRecord[]> {
    await this.reads.readLogged()
    await this.reads.readBackground([])
    return this.reads.histories().flatMap(({ records }) => records)
  }

  async #send(orders: readonly Orders[], untilNs: number): Promise<void> {
    const agendas = orders.map((own) => agendaOf(own))
    const lastsNs = agendas.flatMap((one) =>
      one.endIndex > one.firstIndex ? one.dueNs(one.endIndex - 1) + 1 : [],
    )
    const endNs = Math.min(untilNs, Math.max(...lastsNs))
    for (const agenda of agendas)
      this.#members.find(({ agent }) => agent.zone === agenda.zone)?.loads.push({ agenda, untilNs })
    for (; this.#nowNs < endNs; this.#nowNs += 1e9) {
      const beganMs = performance.now()
      const due = agendas.flatMap((agenda) =>
        Array.from(operationsOf(agenda, this.#nowNs, this.#nowNs + 1e9), (one) => ({
          process: agenda.process,
          zone: agenda.zone,
          ...one,
        })),
      )
      const records = due
        .toSorted((a, b) => a.dueNs - b.dueNs)
        .flatMap((one) => {
          const answer = this.#answer(one, one.zone)
          return answer
            ? { ...one, sentNs: one.dueNs, doneNs: one.dueNs + LATENCY_NS, ...answer }
            : []
        })
      const reports = this.#members.map(({ agent }) => {
        const chunk = agent.history.last + 1
        const status: AgentStatus = {
          incarnation: 1,
          phase: 'running',
          clockNs: 0,
          clients: [],
          lastChunk: chunk,
        }
        const own = records.filter(({ zone }) => zone === agent.zone)
        return `${JSON.stringify(status)}\n${JSON.stringify({ chunk, incarnation: 1, startClockNs: 0, records: own })}`
      })
      this.modelMs += performance.now() - beganMs
      for (const [at, report] of reports.entries()) this.#members[at]?.agent.history.take(report)
      // zlib frees its buffers only between the turns of the event loop.
      await nextTurn()
    }
  }
}
