import { gunzipSync } from 'node:zlib'
import type { OperationRecord, PlannedOperation } from '../../../../base/model/operation.ts'
import { packRecords } from '../../../../traffic/agent/packed-records.ts'
import type { AgentStatus } from '../../../../traffic/agent/protocol.ts'
import type { Transport } from '../../../../traffic/agent/remote/transport.ts'
import {
  type Agenda,
  agendaOf,
  firstDueAt,
  type Takeover,
} from '../../../../traffic/workloads/agenda.ts'

/** The CPU time of this process, which other work on the machine hardly changes. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/** An agent's side of the protocol, on a virtual clock. It sends nothing by itself. */
export class ModelAgent implements Transport {
  readonly name = 'proxy'
  /** The CPU time that its answers have taken. */
  spentMs = 0
  readonly #nowNs: () => number
  readonly #loops = new Map<string, { agenda: Agenda; passed: number; takeovers: Takeover[] }>()
  #pieces = ''
  #unread = ''
  #lastChunk = 0
  #isStopped = false

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs
  }

  /** When its last operation is due. */
  get endNs(): number {
    const open = [...this.#loops.values()].filter(({ agenda, passed }) => passed < agenda.endIndex)
    return Math.max(0, ...open.map(({ agenda }) => agenda.dueNs(agenda.endIndex - 1) + 1))
  }

  /** Passes the operations that are due before this time, and returns them. */
  due(untilNs: number): [operation: PlannedOperation, sender: Agenda][] {
    const due: [PlannedOperation, Agenda][] = []
    for (const loop of this.#loops.values()) {
      const { agenda, takeovers } = loop
      const end = firstDueAt(agenda, untilNs)
      for (let index = loop.passed; index < end; index = agenda.after(index))
        if (agenda.has(index, takeovers)) due.push([agenda.operation(index), agenda])
      loop.passed = Math.max(loop.passed, end)
    }
    return due
  }

  keep(records: readonly OperationRecord[]): void {
    this.#lastChunk += 1
    const packed = packRecords(records, (record) => record)
    const chunk = { chunk: this.#lastChunk, incarnation: 1, startClockNs: 0, ...packed }
    this.#unread += `${JSON.stringify(chunk)}\n`
  }

  call(_method: string, path: string, body = ''): Promise<string> {
    const beganMs = cpuMs()
    const answer = this.#answer(path.split('?')[0], body)
    this.spentMs += cpuMs() - beganMs
    return Promise.resolve(answer)
  }

  close(): void {
    this.#loops.clear()
  }

  #answer(path: string | undefined, body: string): string {
    const loops = [...this.#loops.values()]
    if (path === '/piece') this.#pieces += body
    if (path === '/load') {
      // What a stop has left unsent stays unsent.
      if (this.#isStopped) this.#loops.clear()
      this.#isStopped = false
      const text = gunzipSync(Buffer.from(this.#pieces, 'base64')).toString()
      const agenda = agendaOf(JSON.parse(text))
      const takeovers = [{ fromIndex: agenda.firstIndex, away: [] }]
      this.#loops.set(agenda.process, { agenda, passed: agenda.firstIndex, takeovers })
      this.#pieces = ''
    }
    if (path === '/take-over') {
      const { away } = JSON.parse(body)
      for (const { takeovers, passed } of loops) takeovers.push({ fromIndex: passed, away })
    }
    if (path === '/stop') this.#isStopped = true
    const status = JSON.stringify(this.#status())
    if (path !== '/report') return status
    const report = `${status}\n${this.#unread}`
    this.#unread = ''
    return report
  }

  #status(): AgentStatus {
    const clients = [...this.#loops.values()].map(({ agenda, passed, takeovers }) => ({
      process: agenda.process,
      nextDueNs: passed < agenda.endIndex ? agenda.dueNs(passed) : undefined,
      counts: { ok: 0, fail: 0, info: 0 },
      inFlight: 0,
      passed,
      takeovers,
    }))
    const phase = this.#isStopped ? 'stopped' : 'running'
    return { incarnation: 1, phase, clockNs: this.#nowNs(), clients, lastChunk: this.#lastChunk }
  }
}
