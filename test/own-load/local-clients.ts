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
import { BackgroundLog } from '../../lib/traffic/agent/remote/background-log.ts'
import { AgentFleet } from '../../lib/traffic/agent/remote/fleet.ts'
import { ReceiptLog } from '../../lib/traffic/agent/remote/receipt-log.ts'
import { RemoteAgent } from '../../lib/traffic/agent/remote/remote-agent.ts'
import { AgentUnreachable, type Transport } from '../../lib/traffic/agent/remote/transport.ts'
import type { OperationAccess } from '../../lib/traffic/driver/client/access.ts'
import { freeAddress } from '../../lib/traffic/driver/testing/lab-image.ts'
import { NODE_OPTIONS } from '../../lib/traffic/agent/remote/agent-pod.ts'
import { ClientsReads } from '../../lib/runner/scenario/clients/clients-reads.ts'
import { withLinesOfErrors } from '../../lib/runner/scenario/clients/own-load-records.ts'
import { plainLoad, type PlainLoad } from '../../lib/runner/scenario/clients/testing/plain-load.ts'

const nowNs = (): number => Math.round(performance.now() * 1e6)

/** The real agents of a fleet, from their bundle, as processes on loopback. */
export class LocalClients implements AsyncDisposable {
  readonly processes = new Map<string, ChildProcess>()
  readonly #access: OperationAccess
  readonly #load: PlainLoad
  readonly #ports = new Map<string, number>()
  #dir = ''
  #fleet!: AgentFleet
  #bundled!: BundledDatabase
  /** Set by `start`. */
  reads!: ClientsReads

  constructor(access: OperationAccess, load: PlainLoad) {
    const { rate, zones } = load
    this.#access = { ...access, ...(rate && { statedPerSecond: rate / zones.length }) }
    this.#load = load
  }

  /** Starts the agents, and tries the team's load. No operation is sent yet. */
  async prepare(bundled: BundledDatabase): Promise<readonly RemoteAgent[]> {
    const { zones } = this.#load
    this.#bundled = bundled
    this.#dir = await mkdtemp(join(tmpdir(), 'zonefall-agents-'))
    await writeFile(join(this.#dir, 'agent.mjs'), gunzipSync(await bundleAgent(bundled)))
    const logs = [new ReceiptLog(), new BackgroundLog()] as const
    const members = []
    for (const zone of zones) {
      const agent = new RemoteAgent({ zone, pod: zone }, await this.restart(zone), nowNs, ...logs)
      await agent.compareClocks()
      members.push({ agent, isLost: false, loads: [] })
    }
    const events = { emit: () => undefined }
    this.#fleet = Reflect.construct(AgentFleet, [{ events, runNowNs: nowNs }, members, ...logs])
    const [fleet, load] = [this.#fleet, plainLoad(this.#load, bundled.load !== undefined)]
    const database = { access: this.#access, latestShare: 0 }
    this.reads = new ClientsReads(
      { fleet, load, database, bundled, facts: {} },
      () => nowNs() - fleet.startRunNs,
    )
    await fleet.load(load.orders, this.#access)
    await (bundled.load ? tryOwnLoad(fleet.agents, bundled) : fleet.agents[0]?.setUp())
    return fleet.agents
  }

  async start(bundled: BundledDatabase): Promise<void> {
    await this.prepare(bundled)
    await this.#fleet.passReceipts()
    await this.#fleet.start(undefined, (_zone, silentMs) => silentMs > 2500)
  }

  /** Kills a zone's agent, if there is one, and starts it on the same files. */
  async restart(zone: string): Promise<Transport> {
    await this.#kill(zone)
    const port = this.#ports.get(zone) ?? (await freeAddress()).port
    this.#ports.set(zone, port)
    const args = [...NODE_OPTIONS, 'agent.mjs', 'serve', zone, String(port)]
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
  async stop(beforeReads?: () => Promise<unknown>): Promise<OperationRecord[]> {
    await this.#fleet.stop()
    await beforeReads?.()
    await this.reads.readLogged()
    await this.reads.readBackground([])
    const histories = await withLinesOfErrors(this.reads.histories(), this.#bundled)
    return histories.flatMap(({ records }) => records)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#fleet?.[Symbol.dispose]()
    for (const zone of this.processes.keys()) await this.#kill(zone)
    await rm(this.#dir, { recursive: true })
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
