import type { BlockStore, Machines, Network } from './backend.ts'
import type { Background } from './background.ts'
import type { Clock } from './clock.ts'
import type { IdempotencyTable } from './idempotency.ts'
import type { LatencyName } from './latency.ts'

/** A new state of a resource. For an `attachment`, `id` is that of its volume. */
export interface Ec2Change {
  readonly kind: 'instance' | 'volume' | 'attachment' | 'snapshot'
  readonly id: string
  /** EC2's own names of states; `detached` and `deleted` if the resource is no longer listed. */
  readonly state: string
}

/** The part of `Ec2Context` that holds no resources. Each kind of resource adds its own. */
export interface BaseContext {
  readonly region: string
  readonly accountId: string
  readonly machines: Machines
  readonly blocks: BlockStore
  readonly network: Network
  readonly clock: Clock
  readonly background: Background
  readonly idempotency: IdempotencyTable
  readonly latencyMs: (name: LatencyName) => number
  /** Waits for the time in the latency table. */
  readonly delay: (name: LatencyName) => Promise<void>
  /** `newId('vol')` → `vol-0123456789abcdef0`. */
  readonly newId: (prefix: string) => string
  /** Grows by one with each resource; lists are in this order. */
  readonly nextSequence: () => number
  readonly changed: (change: Ec2Change) => void
  readonly log: (line: string) => void
}
