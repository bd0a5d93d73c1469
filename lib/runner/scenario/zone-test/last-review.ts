import type { Risk } from '../../../base/model/risk.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import type { LastReview } from '../../../verdict/trial/record.ts'
import { type FirstReview, newRisksIn } from '../../../verdict/trial/serious-risks.ts'
import type { TrialWorld } from './run-trial.ts'

/** The time in which an operator or a script may undo what a failover has left behind. */
const REPAIR_NS = 60e9
const PAUSE_MS = 5000

/**
 * Repeats the review with which a trial began, until it finds no new risk or the time for a repair is
 * over. It never throws, because no error may hide what the trial has found.
 */
export async function lastReview(
  world: Pick<TrialWorld, 'nowNs' | 'sleep' | 'story'>,
  before: FirstReview,
  review: () => Promise<readonly Risk[]>,
): Promise<LastReview> {
  const untilNs = world.nowNs() + REPAIR_NS
  for (let isFirst = true; ; isFirst = false) {
    const seen: LastReview = await review().then(
      (risks) => ({ risks }),
      (error: unknown) => ({ error: messageOf(error) }),
    )
    const problem = seen.error ?? newRisksIn(seen.risks ?? [], before)[0]?.reason
    if (problem === undefined || world.nowNs() >= untilNs) return seen
    if (isFirst) world.story(`${problem} Waiting for something to repair that.`)
    await world.sleep(PAUSE_MS)
  }
}
