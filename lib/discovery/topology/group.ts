import type { Part } from './parts.ts'
import type { System } from './system.ts'

/** Workloads that were found to belong to one database. */
export interface Group {
  readonly system: System | undefined
  readonly name: string
  readonly isWitness: boolean
  readonly parts: [Part, ...Part[]]
  /** Set if only a script says that its workloads belong together. */
  readonly isGuessed?: boolean
  /** Set if only their names or a mention suggest that its workloads are one database. */
  readonly isUnsure?: boolean
}

export const INSTANCE_LABEL = 'app.kubernetes.io/instance'

/** It keeps the name of the first, and the doubts of both. */
export function merge(first: Group, second: Group): Group {
  return {
    ...first,
    parts: [...first.parts, ...second.parts],
    isGuessed: first.isGuessed === true || second.isGuessed === true,
    isUnsure: first.isUnsure === true || second.isUnsure === true,
  }
}
