import type { V1Container } from '@kubernetes/client-node'
import { formatDuration } from '../../base/std/text.ts'

/** How long a container may take to answer, before the kubelet kills it. */
export interface StartTime {
  readonly probe: 'startup' | 'liveness'
  readonly seconds: number
}

/** Undefined if no probe can kill it. A startup probe holds the liveness probe back. */
export function startTimeOf({ startupProbe, livenessProbe }: V1Container): StartTime | undefined {
  const first = startupProbe ?? livenessProbe
  if (!first) return undefined
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = first
  const seconds = initialDelaySeconds + periodSeconds * failureThreshold
  return { probe: startupProbe ? 'startup' : 'liveness', seconds }
}

/** `The liveness probe of container db allows about 2 min for a start` */
export function startTimeText({ probe, seconds }: StartTime, container: string): string {
  return `The ${probe} probe of container ${container} allows about ${formatDuration(seconds * 1000)} for a start`
}

/** @param neededSeconds the least that the example must allow */
export function startTimeFix({ probe }: StartTime, neededSeconds = 0): string {
  const hours = Math.max(2, Math.ceil(neededSeconds / 3600))
  const change =
    probe === 'startup'
      ? 'Let that probe allow for the longest recovery or copy'
      : 'Add a startupProbe with the check of the liveness probe, and let it allow for the longest recovery or copy'
  return `${change}. For example, periodSeconds: 10 with failureThreshold: ${360 * hours} allows ${hours} hours.`
}
