import type { PullRules } from '../../base/model/target.ts'
import type { Target } from './target.ts'

/** The same target with these rules for pulling images. */
export function pullingFrom(target: Target, pulls: PullRules): Target {
  return {
    ...target,
    start: async (options) => {
      const started = await target.start(options)
      return { ...started, description: { ...started.description, pulls } }
    },
  }
}
