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
  untilServed(options: {
    readonly operations: number
    readonly zones: readonly { readonly name: string }[]
  }): Promise<void>
  endLoad(): Promise<readonly OperationRecord[]>
  sinceFaultMs(): number
  phases(): Phase[]
}
