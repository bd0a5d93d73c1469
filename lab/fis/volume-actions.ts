import { type HeldIo, NOTHING_HELD } from '../ec2/backend.ts'
import type { Background } from '../ec2/background.ts'
import { createLatency, type LatencyRange } from '../ec2/latency.ts'
import type { VolumeFault } from '../ec2/volumes/hold-volume.ts'
import type { VolumeAction } from './template.ts'

/** The function by which an action breaks its volume, and the promise that ends the action. */
export interface VolumeWork {
  readonly background: Background
  readonly ended: Promise<void>
  readonly seed: string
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
  const stopMs = createLatency(work.seed, {
    reads: stopRange(Number(wanted.readIOLatencyMilliseconds)),
    writes: stopRange(Number(wanted.writeIOLatencyMilliseconds)),
  })
  const percentages = { reads: wanted.readIOPercentage, writes: wanted.writeIOPercentage }
  await Promise.all(
    (['reads', 'writes'] as const).map((kind) =>
      inTurns(work, {
        stopMs: () => Math.round(stopMs(kind)),
        percentage: Number(percentages[kind]),
        hold: (isHeld) => change({ [kind]: isHeld }),
      }),
    ),
  )
}

/**
 * A stop lasts two to four times the latency. A request waits only for the rest of it, and all
 * requests of one commit can pass in the next gap; AWS delays each of them. The length varies, so
 * that a client with a fixed interval doesn't always arrive just before a gap.
 */
function stopRange(latencyMs: number): LatencyRange {
  return [2 * latencyMs, 4 * latencyMs]
}

interface Turns {
  readonly stopMs: () => number
  /** How many of 100 requests arrive during a stop. */
  readonly percentage: number
  readonly hold: (isHeld: boolean) => Promise<void>
}

/** Stops requests, lets them continue for a while, and repeats this. */
async function inTurns(
  { background, ended }: VolumeWork,
  { stopMs, percentage, hold }: Turns,
): Promise<void> {
  const experiment = { isOver: false }
  ended.then(
    () => (experiment.isOver = true),
    () => undefined,
  )
  while (!experiment.isOver) {
    const heldMs = stopMs()
    const openMs = Math.max(LEAST_OPEN_MS, heldMs * (100 / percentage - 1))
    await hold(true)
    await background.waitOr(heldMs, ended)
    await hold(false)
    await background.waitOr(openMs, ended)
  }
}
