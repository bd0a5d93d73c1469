import type { Advice } from '../../base/model/topology.ts'
import { listOf } from '../../base/std/list-of.ts'

/** Why delayed members don't count among those that a write waits for. */
export function delayedAdvice(delayed: readonly string[]): Advice {
  return {
    reason: `${listOf(delayed)} can confirm it only after a delay (secondaryDelaySecs).`,
    fix: 'Run 3 members with data and without a delay in 3 zones. Give each delayed member votes: 0.',
  }
}
