import type { Schedule } from '../../../base/model/operation.ts'
import { agendaOf, operationsOf, ordersOf, slotCount } from '../agenda.ts'
import { readsByAll, type ReadsPace } from '../last-reads.ts'
import { WORKLOADS } from '../workloads.ts'
import type { LoadPlan } from '../load-plan.ts'

type Given = Pick<LoadPlan, 'workload' | 'clients' | 'durationMs'> & Partial<LoadPlan>

/** A load with ten operations a second, which is named after its workload. */
export function planOf(given: Given): LoadPlan {
  return { seed: '', name: given.workload, ratePerSecond: 10, ...given }
}

/** Each client's own operations, and its last reads 5 s after their end. */
export function listed(given: Given): Schedule[] {
  const plan = planOf(given)
  const pace = { startMs: plan.durationMs + 5000, firstIndex: slotCount(plan) }
  const last = finalReads(plan, plan.durationMs, pace)
  return ordersOf(plan).map((orders, at) => ({
    process: orders.process,
    zone: orders.zone,
    operations: Array.from(operationsOf(agendaOf(orders))).concat(last[at]?.operations ?? []),
  }))
}

/** A read by each client of all that was written before `untilMs`; none if the workload needs none. */
export function finalReads(plan: LoadPlan, untilMs: number, pace: ReadsPace): Schedule[] {
  const reads = WORKLOADS[plan.workload].lastReads?.(plan, untilMs)
  return reads ? readsByAll(plan, reads, pace) : []
}
