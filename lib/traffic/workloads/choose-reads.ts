import type { Draws } from './draws.ts'
import type { LoadPlan, Slot } from './load-plan.ts'

/**
 * Whether a slot is a read, and how many reads its owner had before. Each run of `1 / share` operations
 * has one, at a random place. At a fixed place, all reads could reach the same one of the servers that a
 * driver takes in turn. Drawn one by one, they would pause for many seconds now and then, which
 * lengthens an outage.
 */
export function readsUntil(
  slot: Slot,
  share: number,
): { readonly isRead: boolean; readonly before: number } {
  if (share === 0) return { isRead: false, before: 0 }
  const startOf = (run: number): number => Math.round(run / share)
  const run = Math.ceil((slot.step + 0.5) * share) - 1
  const place = startOf(run) + slot.drawsOfRun(run).int(startOf(run + 1) - startOf(run))
  return { isRead: slot.step === place, before: run + Number(slot.step > place) }
}

/** Whether a read is one of the latest state. */
export function drawLatest({ latestShare = 0 }: LoadPlan, draws: Draws): { latest?: true } {
  return draws.next() < latestShare ? { latest: true } : {}
}

/** The index of the set or bank that is read: in half of the cases the newest, otherwise an older one. */
export function pickNewestOrOlder(draws: Draws, newest: number): number {
  const older = draws.int(newest)
  return newest === 0 || draws.next() < 0.5 ? newest : older
}
