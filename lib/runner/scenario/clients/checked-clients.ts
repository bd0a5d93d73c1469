import type { Phase } from '../../../verdict/checkers/phases.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import type { ScenarioContext } from '../context.ts'

/** What checks need of `Clients`. */
export interface CheckedClients {
  readonly context: ScenarioContext
  /** Default: those of the database. */
  readonly subject?: 'clients' | 'application'
  readonly records: readonly OperationRecord[]
  readonly readsMayLag: boolean
  readonly clockUncertaintyNs: number
  /** On the run's clock. */
  readonly startedAtMs: number
  /** When everything was last read, on the run's clock. */
  readonly lastReadsAtMs: number
  nowNs(): number
  recordsSoFar(): readonly OperationRecord[]
  endLoad(): Promise<readonly OperationRecord[]>
  sinceFaultMs(): number
  phases(): Phase[]
}
