import type { V1Pod } from '@kubernetes/client-node'
import { LONGEST_HOLD_MS } from '../../../base/model/choices.ts'
import { NOTICED_AFTER_SECONDS } from '../../../cluster/kube/node-taints.ts'
import { failingSeconds } from '../../../discovery/server-config/probes.ts'

const UNREACHABLE = 'node.kubernetes.io/unreachable'
/** What Kubernetes gives a pod that names no time of its own. */
const USUAL_TOLERATION_SECONDS = 300
/** The clients must be served steadily after the evictions too. */
const AFTERMATH_SECONDS = 25

/**
 * How long a zone must be dark until Kubernetes has evicted its pods, and each liveness probe in the
 * other zones has had the time to kill its container.
 *
 * @param related the names of the database's pods. The outage doesn't wait for the late eviction of any other.
 */
export function longOutageMs(pods: readonly V1Pod[], related: readonly string[]): number {
  const seconds = pods.flatMap(({ metadata, spec }) => {
    const { tolerations = [], terminationGracePeriodSeconds: grace = 30 } = spec ?? {}
    const evicted = tolerations.find(({ key }) => key === UNREACHABLE)?.tolerationSeconds
    const killed = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].flatMap(
      ({ livenessProbe: probe }) =>
        // A server that takes minutes to shut down refuses its clients long before it has ended.
        probe ? [failingSeconds(probe) + Math.min(grace, 30)] : [],
    )
    const latest = related.includes(metadata?.name ?? '') ? Infinity : USUAL_TOLERATION_SECONDS
    return [Math.min(evicted ?? USUAL_TOLERATION_SECONDS, latest), ...killed]
  })
  const total = NOTICED_AFTER_SECONDS + Math.max(0, ...seconds) + AFTERMATH_SECONDS
  return Math.min(total * 1000, LONGEST_HOLD_MS)
}
