import { poll } from '../../base/std/poll.ts'
import type { Ec2 } from './ec2.ts'

/** The number of looks while answers may be behind, but at most one look a second. */
const LOOKS = 30

/**
 * Looks until it finds something. EC2 is eventually consistent: a recent change may not show yet,
 * and one of its servers may not know what another has just told. So "nothing found" counts only
 * when it is still the answer after the longest time that answers may be behind.
 *
 * @param what completes "waited for …": `an instance of token t to show`
 * @returns undefined when there is nothing
 */
export async function untilSettled<T>(
  { behindMs }: Pick<Ec2, 'behindMs'>,
  what: string,
  look: () => Promise<T | undefined>,
  signal?: AbortSignal,
): Promise<T | undefined> {
  const settledMs = performance.now() + behindMs
  return poll<T | undefined>(
    { what, budget: 'ec2Settles', intervalMs: Math.max(1000, behindMs / LOOKS), signal },
    async () => {
      const isSettled = performance.now() >= settledMs
      const found = await look()
      return found !== undefined || isSettled
        ? { done: true, value: found }
        : { done: false, seen: 'nothing yet' }
    },
  )
}
