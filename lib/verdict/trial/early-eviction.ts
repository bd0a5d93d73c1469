import type { Interruption } from '../../base/model/zone-trial.ts'
import { listOf } from '../../base/std/list-of.ts'
import type { Doubt } from './findings.ts'
import type { TrialPlan } from './record.ts'

/** With short timers, Kubernetes replaces a lost pod after about 45 s. EKS needs six minutes. */
const BEFORE_SHORT_EVICTION_MS = 40_000

type Waits = Partial<Record<'writes' | 'reads', Interruption>>

/** Whether clients waited for so long that short timers may have replaced a lost pod meanwhile. */
export function outlastsShortEviction({ writes, reads }: Waits): boolean {
  return Math.max(writes?.stoppedMs ?? 0, reads?.stoppedMs ?? 0) > BEFORE_SHORT_EVICTION_MS
}

/** No rule knows every pod that a failover needs, so any that moved early may have restored the service. */
export function earlyEvictionDoubts({ movedEarly = [] }: TrialPlan, dark: Waits): Doubt[] {
  if (movedEarly.length === 0 || !outlastsShortEviction(dark)) return []
  const text = `The service may have come back only because short timers replaced ${listOf(movedEarly)} minutes sooner than EKS would. Run without --timers short.`
  return [{ kind: 'early-eviction', text }]
}
