import { type HeldIo, NOTHING_HELD } from '../ec2/backend.ts'
import type { Background } from '../ec2/background.ts'
import type { Random } from '../ec2/seeded-random.ts'
import type { VolumeFault } from '../ec2/volumes/hold-volume.ts'
import type { VolumeAction } from './template.ts'

/** The function by which an action breaks its volume, and the promise that ends the action. */
export interface VolumeWork {
  readonly background: Background
  readonly ended: Promise<void>
  readonly random: Random
  readonly hold: (fault: VolumeFault, held: HeldIo) => Promise<void>
}

/** The time that waiting requests need to get through. */
const LEAST_OPEN_MS = 10

/** Stops requests to a volume as the action says, until `ended`. */
export async function breakVolume(action: VolumeAction, work: VolumeWork): Promise<void> {
  const { hold, ended } = work
  if (action.actionId === 'aws:ebs:pause-volume-io') {
    await hold('PauseVolumeIO', { reads: true, writes: true })
    await ended
    await hold('PauseVolumeIO', NOTHING_HELD)
    return
  }
  const { parameters: wanted } = action
  let held = NOTHING_HELD
  let last = Promise.resolve()
  const change = (part: Partial<HeldIo>): Promise<void> => {
    held = { ...held, ...part }
    last = last.then(() => hold('InjectVolumeIOLatency', held))
    return last
  }
  await Promise.all([
    inTurns(work, wanted.readIOLatencyMilliseconds, wanted.readIOPercentage, (reads) =>
      change({ reads }),
    ),
    inTurns(work, wanted.writeIOLatencyMilliseconds, wanted.writeIOPercentage, (writes) =>
      change({ writes }),
    ),
  ])
}

/**
 * Stops requests, lets them continue for a while, and repeats this. The percentage decides how many
 * requests arrive while they are stopped.
 *
 * A stop lasts two to four times the latency. A request waits only for the rest of it, and all
 * requests of one commit can pass in the next gap; AWS delays each of them. The length varies, so
 * that a client with a fixed interval doesn't always arrive just before a gap.
 */
async function inTurns(
  { background, ended, random }: VolumeWork,
  latencyMs: string,
  percentage: string,
  hold: (isHeld: boolean) => Promise<void>,
): Promise<void> {
  const experiment = { isOver: false }
  ended.then(
    () => (experiment.isOver = true),
    () => undefined,
  )
  while (!experiment.isOver) {
    const heldMs = Math.round(Number(latencyMs) * (2 + 2 * random()))
    const openMs = Math.max(LEAST_OPEN_MS, heldMs * (100 / Number(percentage) - 1))
    await hold(true)
    await background.waitOr(heldMs, ended)
    await hold(false)
    await background.waitOr(openMs, ended)
  }
}
