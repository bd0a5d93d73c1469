import { setTimeout as delay } from 'node:timers/promises'
import type { JournalEntry } from '../../../base/model/journal.ts'
import { BUDGETS } from '../../../base/std/budgets.ts'
import { within } from '../../../base/std/poll.ts'
import type { ActiveFault } from '../../../faults/active-fault.ts'
import { FAULTS } from '../../../faults/index.ts'
import type { ShiftPlan } from '../../../faults/zonal-shift.ts'
import { readJournal } from '../../run/journal.ts'
import type { ActionContext } from '../faults/action-context.ts'
import { causeFault } from '../faults/cause-fault.ts'
import { liveZone, seenIn, subjectOf } from '../faults/fault-zones.ts'
import type { ZoneLike } from '../zones.ts'

/** Causes a zonal shift, once the pause that EKS needs after the run's last one is over. */
export async function shiftZone(
  context: ActionContext,
  zone: ZoneLike,
): Promise<ActiveFault<ShiftPlan>> {
  const leftMs = pauseLeftMs(readJournal(context.run.journal.path), Date.now())
  if (leftMs > 0) {
    const what = 'the minute that EKS needs between two zonal shifts'
    await within({ what, budget: 'zonalShiftSeen' }, (signal) =>
      delay(leftMs, undefined, { signal }),
    )
  }
  return causeFault(context, FAULTS['zonal-shift'], subjectOf(zone), (snapshot) =>
    liveZone(seenIn(snapshot, context), zone),
  )
}

/** It reads the journal, because the last shift may have been that of another process. */
export function pauseLeftMs(entries: readonly JournalEntry[], nowEpochMs: number): number {
  const shifts = entries.flatMap((entry) =>
    entry.step === 'intent' && entry.undo.kind === 'cancel-zonal-shift' ? entry.id : [],
  )
  const last = entries.findLast(({ step, id }) => step === 'undone' && shifts.includes(id))
  return last ? Math.max(0, Date.parse(last.at) + BUDGETS.zonalShiftPause - nowEpochMs) : 0
}
