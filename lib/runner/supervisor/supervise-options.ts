import type { PlannedRun } from '../plan/planned-run.ts'
import type { Reporter } from '../../report/reporter.ts'
import type { Interrupts } from './interrupts.ts'

export interface SuperviseOptions extends PlannedRun {
  /** Folder for runs' folders. */
  readonly out: string
  readonly reporter: Reporter
  readonly interrupts: Interrupts
  /** Each worker waits for a debugger on this port. */
  readonly inspectPort?: number | undefined
  /** Folder that holds `scenarios/`; for tests. */
  readonly root?: string
}
