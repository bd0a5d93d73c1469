import type { Risk } from '../../model/risk.ts'
import type { DatabaseHooks } from '../hooks.ts'
import { unavailableWithout } from './review.ts'

/** The clients use only the test's topic. The user's own topics are judged by where their replicas were. */
const hooks: DatabaseHooks = {
  trial(defaults) {
    let risks: readonly Risk[] = []
    return {
      ...defaults,
      async review(context) {
        const review = await defaults.review(context)
        risks = review.risks
        return review
      },
      unavailableData: (_context, zone) => Promise.resolve(unavailableWithout(zone, risks)),
    }
  },
}

// oxlint-disable-next-line import/no-default-export -- the definition names this module
export default hooks
