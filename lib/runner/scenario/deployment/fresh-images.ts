import { setTimeout as delay } from 'node:timers/promises'
import type { CoreV1Event } from '@kubernetes/client-node'
import type { Run } from '../../run/run.ts'
import { declarationOf, type FaultName } from '../../../base/model/built-in-faults.ts'

/** Linux looks every 5 s for data that is 30 s old. The rest is time to write it. */
const WRITTEN_BACK_MS = 40_000

/**
 * containerd doesn't sync an image that it has unpacked, so a power cut soon after the pull damages
 * it for good (containerd#5854). A scenario with such a fault waits before it writes anything: a
 * wait right before the cut would also let the database sync its data.
 */
export async function awaitImagesOnDisk(
  { cluster, timeline }: Run,
  namespace: string,
  faults: readonly FaultName[],
): Promise<void> {
  if (!faults.some((fault) => declarationOf(fault).cutsPower)) return
  const fieldSelector = 'reason=Pulled'
  const { items } = await cluster.core.listNamespacedEvent({ namespace, fieldSelector })
  const waitMs = untilWrittenBackMs(items, Date.now())
  if (waitMs === 0) return
  await timeline.span('step', { text: 'wait until new images are on disk' }, () => delay(waitMs))
}

/** The time until the last pull is written back. A node's wrong clock can't make it longer. */
export function untilWrittenBackMs(
  events: readonly Pick<CoreV1Event, 'message' | 'lastTimestamp'>[],
  nowMs: number,
): number {
  const agesMs = events
    .filter(({ message = '' }) => !message.includes('already present'))
    .map(({ lastTimestamp }) => Math.max(0, nowMs - (lastTimestamp?.getTime() ?? nowMs)))
  return WRITTEN_BACK_MS - Math.min(WRITTEN_BACK_MS, ...agesMs)
}
