import type { Source } from '../../base/model/fact.ts'
import type { Decider } from '../../base/model/topology.ts'
import type { Configuration } from '../server-config/configuration.ts'
import type { Member, Part } from './parts.ts'

/** The workloads that keep one set of data together, and the roles of their pods. */
export interface Layout {
  readonly namespace: string
  readonly name: string
  readonly kind: string
  /** Those with data come first. */
  readonly parts: readonly [Part, ...Part[]]
  readonly mode: { readonly decides: Decider }
  readonly modeSource: Source
  /** Of the parts that have pods, or of all if none has. */
  readonly config: Configuration
  readonly members: readonly Member[]
  /** Empty unless a majority decides. */
  readonly voters: readonly Member[]
  /** The members for which only a guess says whether they vote. */
  readonly guessedVotes: readonly Member[]
  /** The members with data. */
  readonly servers: readonly Member[]
  /** The servers that may become the primary. */
  readonly electable: readonly Member[]
}
