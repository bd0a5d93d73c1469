import type { V1Pod } from '@kubernetes/client-node'
import type { Cause } from '../../../base/model/risk.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { eventsDuring, lastEndOf } from '../../../cluster/kube/container-events.ts'
import { causeOf } from '../../../discovery/rules/findings.ts'
import { PROBE_KILLS_RECOVERY } from '../../../discovery/rules/trial-rules.ts'
import {
  startTimeFix,
  startTimeOf,
  startTimeText,
} from '../../../discovery/server-config/start-time.ts'

/** Counts how often a probe kills the containers of returning servers. */
export class ProbeKills {
  /** Those of the container that was killed most often. */
  count = 0
  cause: Cause | undefined
  readonly #core: Pick<Cluster['core'], 'listNamespacedEvent'>
  readonly #seen = new Map<string, { endedMs: number; kills: number }>()

  constructor({ core }: { readonly core: Pick<Cluster['core'], 'listNamespacedEvent'> }) {
    this.#core = core
  }

  /** Call it every few seconds. The first look at a container only notes when it ended last. */
  async look(pods: readonly V1Pod[]): Promise<void> {
    for (const { metadata = {}, spec, status } of pods) {
      const { name = '', namespace = '', uid, deletionTimestamp } = metadata
      for (const now of deletionTimestamp ? [] : (status?.containerStatuses ?? [])) {
        const container = spec?.containers.find((one) => one.name === now.name)
        const [time, end] = [container && startTimeOf(container), lastEndOf(now)]
        const [key, endedMs] = [`${uid}/${now.name}`, Number(end?.finishedAt ?? 0)]
        const seen = this.#seen.get(key) ?? { endedMs, kills: 0 }
        this.#seen.set(key, seen)
        if (!time || !end || endedMs <= seen.endedMs) continue
        const { items } = await this.#core.listNamespacedEvent({
          namespace,
          fieldSelector: `involvedObject.uid=${uid}`,
        })
        seen.endedMs = endedMs
        const had = (reason: string, period: Parameters<typeof eventsDuring>[2]): boolean =>
          eventsDuring(items, now.name, period).some((one) => one.reason === reason)
        // After 25 warnings about a pod, the kubelet drops most others, so only the first kill has its own.
        if (!had('Killing', end) || !had('Unhealthy', {})) continue
        seen.kills += 1
        if (seen.kills <= this.count) continue
        this.count = seen.kills
        const times = seen.kills === 1 ? 'once' : `${seen.kills} times`
        this.cause = causeOf(PROBE_KILLS_RECOVERY, {
          reason: `${startTimeText(time, now.name)}. After the heal, the kubelet killed ${name} ${times} before it had recovered.`,
          fix: startTimeFix(time),
        })
      }
    }
  }
}
