import { setTimeout as delay } from 'node:timers/promises'
import type { EventSink } from '../../../cluster/kube/changes.ts'
import type { TakeOverRequest } from '../protocol.ts'
import type { RemoteAgent } from './remote-agent.ts'
import { AgentUnreachable } from './transport.ts'

const INTERVAL_MS = 1000
/** Without an answer for so long, an agent is silent: it answers at once even if it has no news. */
const SILENT_AFTER_MS = 5000

/** Keeps in touch with an agent from its start to `end()`: reads its history as it grows. */
export class AgentFollower {
  readonly #agent: RemoteAgent
  readonly #events: EventSink
  readonly #stop = new AbortController()
  readonly #running: Promise<void>
  readonly #share: (() => TakeOverRequest) | undefined
  #heardAtMs = performance.now()
  #isSilent = false
  #failure: unknown
  #incarnation: number | undefined

  /** @param share says whose load the agent must share at the moment */
  constructor(agent: RemoteAgent, events: EventSink, share?: () => TakeOverRequest) {
    this.#share = share
    this.#agent = agent
    this.#events = events
    this.#incarnation = agent.status?.incarnation
    this.#running = this.#follow()
  }

  /** The time since the agent's last answer. */
  get silentMs(): number {
    return performance.now() - this.#heardAtMs
  }

  /**
   * Stops asking.
   *
   * @throws the error that makes the history unusable: a gap, or an agent that can't write
   */
  async end(): Promise<void> {
    this.#stop.abort()
    await this.#running
    if (this.#failure !== undefined) throw this.#failure
  }

  async #follow(): Promise<void> {
    const { signal } = this.#stop
    while (!signal.aborted && this.#failure === undefined) {
      try {
        await this.#look()
      } catch (error) {
        if (error instanceof AgentUnreachable) this.#missed()
        else this.#failure = error
      }
      await delay(INTERVAL_MS, undefined, { signal }).catch(() => undefined)
    }
  }

  async #look(): Promise<void> {
    const agent = this.#agent
    const known = this.#incarnation
    const { incarnation } = await agent.readOn()
    this.#incarnation = incarnation
    if (known !== undefined && incarnation !== known) {
      this.#tell('agent.restarted', `${agent.title} was started again.`)
    }
    if (!agent.clocks.knows(incarnation)) await agent.compareClocks()
    if (this.#isSilent) {
      this.#isSilent = false
      this.#tell('agent.back', `${agent.title} answers again.`)
    }
    this.#heardAtMs = performance.now()
    if (this.#share) await agent.takeOver(this.#share())
    await agent.passReceipts()
  }

  #missed(): void {
    const { silentMs } = this
    if (this.#isSilent || silentMs < SILENT_AFTER_MS) return
    this.#isSilent = true
    const seconds = (silentMs / 1000).toFixed(0)
    this.#tell(
      'agent.silent',
      `${this.#agent.title} has not answered for ${seconds} s; it goes on by itself.`,
    )
  }

  #tell(kind: string, text: string): void {
    this.#events.emit({ kind, subject: `zone/${this.#agent.zone}`, text })
  }
}
