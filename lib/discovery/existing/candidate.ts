import type { Configuration } from '../server-config/configuration.ts'
import type { Part } from '../topology/parts.ts'
import type { System } from '../topology/system.ts'

/** The workloads of one database, as `survey` groups them. */
export interface Candidate {
  readonly namespace: string
  readonly name: string
  readonly system: System | undefined
  readonly config: Configuration
  readonly servers: readonly [Part, ...Part[]]
  readonly witnesses: readonly Part[]
  /** Those that may lead to it. */
  readonly proxies: readonly Part[]
}
