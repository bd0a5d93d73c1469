import type { Takeover } from '../../workloads/agenda.ts'
import type { AgentStatus } from '../protocol.ts'

/** For which zones the clients of one agent have stood in, over all its incarnations. */
export class KnownTakeovers {
  readonly #byProcess = new Map<string, readonly Takeover[]>()

  /** Takes the agent's newest status. */
  note({ clients }: AgentStatus): void {
    for (const { process, takeovers } of clients) {
      const [first] = takeovers
      if (!first) continue
      const earlier = this.of(process).filter(({ fromIndex }) => fromIndex < first.fromIndex)
      this.#byProcess.set(process, [...earlier, ...takeovers])
    }
  }

  /**
   * An agent may die after it has got an order, and before it has confirmed it. Until it does, every operation
   * of a zone that was or is away may be its own. A read would otherwise find ids that nobody has written.
   */
  noteOrder({ clients }: AgentStatus, away: readonly string[]): void {
    for (const { process, passed } of clients) {
      const known = this.of(process)
      const all = [...new Set([...(known.at(-1)?.away ?? []), ...away])]
      this.#byProcess.set(process, [...known, { fromIndex: passed, away: all, isUnsure: true }])
    }
  }

  of(process: string): readonly Takeover[] {
    return this.#byProcess.get(process) ?? []
  }
}
