import { cpus } from 'node:os'
import type { BusySpan } from '../../../base/model/rate.ts'
import type { CheckedClients } from './checked-clients.ts'

const EVERY_MS = 2000
/** Above this share, work waits for a core so often that its latency says little about the database. */
const BUSY_SHARE = 0.8

interface Sample {
  readonly atNs: number
  readonly idleMs: number
  readonly allMs: number
}

/** @returns a list that grows until the scenario ends; undefined unless the database runs on this machine */
export function watchHost(
  clients: Pick<CheckedClients, 'context' | 'nowNs'>,
): readonly BusySpan[] | undefined {
  const { context } = clients
  if (context.run.target.kind !== 'lab') return undefined
  const watch = new HostWatch(() => clients.nowNs())
  context.atEnd(async () => watch[Symbol.dispose]())
  return watch.busy
}

/** Notes when the lab's machine has no CPU time to spare. Its servers and clients all share that. */
export class HostWatch implements Disposable {
  readonly busy: BusySpan[] = []
  readonly #timer: NodeJS.Timeout

  /** @param nowNs the clients' clock */
  constructor(nowNs: () => number, readCores: typeof cpus = cpus) {
    const sample = (): Sample => {
      const times = readCores().map((core) => core.times)
      const allMs = times.flatMap((one) => Object.values(one)).reduce((sum, ms) => sum + ms, 0)
      return { atNs: nowNs(), idleMs: times.reduce((sum, { idle }) => sum + idle, 0), allMs }
    }
    let last = sample()
    this.#timer = setInterval(() => {
      const now = sample()
      if (now.idleMs - last.idleMs < (1 - BUSY_SHARE) * (now.allMs - last.allMs))
        this.busy.push({ of: 'host', fromNs: last.atNs, untilNs: now.atNs })
      last = now
    }, EVERY_MS).unref()
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }
}
