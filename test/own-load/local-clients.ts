import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import type { OperationRecord } from '../../lib/base/model/operation.ts'
import { until } from '../../lib/base/std/poll.ts'
import { tryOwnLoad } from '../../lib/runner/scenario/clients/set-up-data.ts'
import { bundleAgent, type BundledDatabase } from '../../lib/traffic/agent/bundle.ts'
import { AgentFleet } from '../../lib/traffic/agent/remote/fleet.ts'
import { ReceiptLog } from '../../lib/traffic/agent/remote/receipt-log.ts'
import { RemoteAgent } from '../../lib/traffic/agent/remote/remote-agent.ts'
import { AgentUnreachable, type Transport } from '../../lib/traffic/agent/remote/transport.ts'
import type { OperationAccess } from '../../lib/traffic/driver/client/access.ts'
import { freeAddress } from '../../lib/traffic/driver/testing/lab-image.ts'
import { ordersOf, slotCount } from '../../lib/traffic/workloads/agenda.ts'
import { finalReads } from '../../lib/traffic/workloads/last-reads.ts'
import type { LoadPlan } from '../../lib/traffic/workloads/load-plan.ts'
import {
  withLinesOfErrors,
  withReusedReceiptsMissed,
} from '../../lib/runner/scenario/clients/own-load-records.ts'

const nowNs = (): number => Math.round(performance.now() * 1e6)

export interface LocalLoad {
  readonly name: string
  readonly zones: readonly string[]
  /** As the clients' option. */
  readonly sets?: number
  readonly ratePerSecond?: number
}

/** The real agents of a fleet, from their bundle, as processes on loopback. */
export class LocalClients implements AsyncDisposable {
  readonly processes = new Map<string, ChildProcess>()
  readonly #access: OperationAccess
  readonly #load: LocalLoad
  readonly #ports = new Map<string, number>()
  #dir = ''
  #fleet!: AgentFleet
  #bundled!: BundledDatabase

  constructor(access: OperationAccess, load: LocalLoad) {
    this.#access = access
    this.#load = load
  }

  /** Starts the agents, tries the team's load, and lets them begin. */
  async start(bundled: BundledDatabase): Promise<void> {
    const { zones } = this.#load
    this.#bundled = bundled
    this.#dir = await mkdtemp(join(tmpdir(), 'zonefall-agents-'))
    await writeFile(join(this.#dir, 'agent.mjs'), gunzipSync(await bundleAgent(bundled)))
    const receipts = new ReceiptLog()
    const members = []
    for (const zone of zones) {
      const agent = new RemoteAgent({ zone, pod: zone }, await this.restart(zone), nowNs, receipts)
      await agent.compareClocks()
      members.push({ agent, isLost: false, loads: [] })
    }
    const events = { emit: () => undefined }
    this.#fleet = Reflect.construct(AgentFleet, [{ events, runNowNs: nowNs }, members, receipts])
    await this.#fleet.load(ordersOf(this.#plan), this.#access)
    if (bundled.load) await tryOwnLoad(this.#fleet.agents, bundled)
    await this.#fleet.passReceipts()
    await this.#fleet.start(undefined, (_zone, silentMs) => silentMs > 2500)
  }

  /** Kills a zone's agent, if there is one, and starts it on the same files. */
  async restart(zone: string): Promise<Transport> {
    await this.#kill(zone)
    const port = this.#ports.get(zone) ?? (await freeAddress()).port
    this.#ports.set(zone, port)
    const args = ['agent.mjs', 'serve', zone, String(port)]
    this.processes.set(zone, spawn(process.execPath, args, { cwd: this.#dir, stdio: 'inherit' }))
    const transport = transportTo(port)
    await until({ what: 'the agent', budget: 'podReady' }, () =>
      transport.call('GET', '/clock').then(() => true, String),
    )
    return transport
  }

  /** Waits until each client has got so many more receipts. */
  async untilWritten(count: number): Promise<void> {
    const fromNs = nowNs() - this.#fleet.startRunNs
    const isNew = ({ receipt, sentNs }: OperationRecord): boolean =>
      receipt !== undefined && sentNs > fromNs
    await until({ what: 'writes', budget: 'clientsSteady' }, () => {
      const all = this.#fleet.histories()
      return all.every(({ records }) => records.filter(isNew).length >= count) || 'too few'
    })
  }

  /** Ends the load, reads everything, and returns the history. */
  async stop(): Promise<OperationRecord[]> {
    const [fleet, plan] = [this.#fleet, this.#plan]
    await fleet.stop()
    await fleet.passReceipts()
    const untilMs = (nowNs() - fleet.startRunNs) / 1e6
    const pace = { startMs: untilMs + 1000, firstIndex: slotCount(plan) }
    await fleet.load(finalReads(plan, untilMs, pace), this.#access)
    await fleet.start()
    await fleet.allDone()
    await fleet.stop()
    const histories = withReusedReceiptsMissed(fleet.histories())
    return (await withLinesOfErrors(histories, this.#bundled)).flatMap(({ records }) => records)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#fleet?.[Symbol.dispose]()
    for (const zone of this.processes.keys()) await this.#kill(zone)
    await rm(this.#dir, { recursive: true })
  }

  get #plan(): LoadPlan {
    const { name, zones, sets, ratePerSecond = 20 } = this.#load
    const clients = zones.map((zone) => ({ zone, process: `${name}-${zone}` }))
    const workload = sets ? { workload: 'sweep' as const, sets } : { workload: 'set' as const }
    return { ...workload, name, seed: name, clients, durationMs: 1_800_000, ratePerSecond }
  }

  async #kill(zone: string): Promise<void> {
    const child = this.processes.get(zone)
    if (child?.kill('SIGKILL')) await once(child, 'exit')
  }
}

function transportTo(port: number): Transport {
  return {
    name: 'proxy',
    async call(method, path, body) {
      const answer = await fetch(`http://127.0.0.1:${port}${path}`, {
        method,
        ...(body && { body }),
      }).catch((cause: unknown) => {
        throw new AgentUnreachable('The agent did not answer.', { cause })
      })
      if (!answer.ok) throw new Error(await answer.text())
      return answer.text()
    },
    close: () => undefined,
  }
}
