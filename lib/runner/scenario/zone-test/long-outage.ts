import type { V1Pod } from '@kubernetes/client-node'
import { LONGEST_HOLD_MS } from '../../../base/model/choices.ts'
import { NOTICED_AFTER_SECONDS } from '../../../cluster/kube/node-taints.ts'
import { probesActMs } from '../faults/hold-time.ts'

const UNREACHABLE = 'node.kubernetes.io/unreachable'
/** What Kubernetes gives a pod that names no time of its own. */
const USUAL_TOLERATION_SECONDS = 300
/** The clients must be served steadily after the evictions too. */
const AFTERMATH_SECONDS = 25

/**
 * How long a zone must be dark until Kubernetes has evicted its pods, and each probe in the other
 * zones has had the time to act.
 *
 * @param related the names of the database's pods. The outage doesn't wait for the late eviction of any other.
 */
export function longOutageMs(pods: readonly V1Pod[], related: readonly string[]): number {
  const seconds = pods.map(({ metadata, spec }) => {
    const { tolerations = [] } = spec ?? {}
    const evicted = tolerations.find(({ key }) => key === UNREACHABLE)?.tolerationSeconds
    const latest = related.includes(metadata?.name ?? '') ? Infinity : USUAL_TOLERATION_SECONDS
    return Math.min(evicted ?? USUAL_TOLERATION_SECONDS, latest)
  })
  const evictedMs = (NOTICED_AFTER_SECONDS + Math.max(0, ...seconds)) * 1000
  const totalMs = Math.max(evictedMs, probesActMs(pods)) + AFTERMATH_SECONDS * 1000
  return Math.min(totalMs, LONGEST_HOLD_MS)
}
