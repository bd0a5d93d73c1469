import type { Risk } from '../../model/risk.ts'
import type { ZoneTrial } from '../../model/zone-trial.ts'
import type { TrialWorld } from './run-trial.ts'

/** The time in which an operator or a script may undo what a failover has left behind. */
const REPAIR_MS = 60_000
const PAUSE_MS = 5000

/**
 * The risks that a trial has left behind, and that nothing repairs soon.
 * After a trial that did not pass, a repair is not worth a wait, and no error may hide the trial's verdict
 */
export async function risksLeftBehind(
  world: Pick<TrialWorld, 'sleep' | 'story'>,
  { survived }: Pick<ZoneTrial, 'survived'>,
  ask: () => Promise<readonly Risk[] | undefined>,
): Promise<readonly Risk[]> {
  if (survived !== true) return (await ask().catch(() => [])) ?? []
  for (let waitedMs = 0; ; waitedMs += PAUSE_MS) {
    const risks = (await ask()) ?? []
    const [first] = risks
    if (!first || waitedMs >= REPAIR_MS) return risks
    if (waitedMs === 0) world.story(`${first.reason} Waiting for something to repair that.`)
    await world.sleep(PAUSE_MS)
  }
}
