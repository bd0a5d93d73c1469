import { AVAILABILITY } from './availability.ts'
import { BANK } from './bank.ts'
import type { LoadPlan, Workload } from './load-plan.ts'
import { SET } from './set.ts'
import { SWEEP } from './sweep.ts'

export const WORKLOADS: Readonly<Record<LoadPlan['workload'], Workload>> = {
  set: SET,
  sweep: SWEEP,
  availability: AVAILABILITY,
  bank: BANK,
  /** The same read again and again, for an application that takes no test data. */
  reads: { operation: () => ({ kind: 'read-set', key: 'read' }) },
}
