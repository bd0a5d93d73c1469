import type { PullRules } from '../../base/model/target.ts'
import type { Target } from './target.ts'
import type { PodSettings } from '../../base/model/pod-settings.ts'

/** The same target with these rules for pulling images, and these settings for zonefall's own pods. */
export function pullingFrom(target: Target, pulls?: PullRules, ownPods?: PodSettings): Target {
  const podRules = { ...(pulls && { pulls }), ...(ownPods && { ownPods }) }
  return {
    ...target,
    start: async (options) => {
      const started = await target.start({ ...options, podRules })
      return { ...started, description: { ...started.description, ...podRules } }
    },
  }
}
