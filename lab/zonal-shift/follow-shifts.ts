import { type Clock, systemClock } from '../ec2/clock.ts'

/** What a shift changes. Both functions may be called any number of times. */
export interface ShiftEffects {
  apply(zone: string): Promise<void>
  revert(zone: string): Promise<void>
}

/**
 * EKS may miss an operation that comes sooner after the last one. Source: EKS user guide, "Enable EKS
 * zonal shift", "Considerations".
 */
const PAUSE_MS = 60_000

/**
 * EKS's part of a zonal shift: it polls ARC, and changes the cluster.
 *
 * @returns one round of that. Without a shift, it calls nothing but `shiftedZone`.
 */
export function followShifts(
  shiftedZone: () => string | undefined,
  effects: ShiftEffects,
  clock: Pick<Clock, 'now'> = systemClock,
): () => Promise<void> {
  let applied: string | undefined
  let changedMs = -Infinity
  return async () => {
    const wanted = shiftedZone()
    if (wanted !== applied && clock.now() - changedMs >= PAUSE_MS) {
      if (applied !== undefined) await effects.revert(applied)
      applied = wanted
      changedMs = clock.now()
    }
    if (applied !== undefined) await effects.apply(applied)
  }
}
