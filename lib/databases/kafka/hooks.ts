import { MAJORITY_IN_ONE_ZONE } from '../../discovery/rules/failover-rules.ts'
import type { DatabaseReview } from '../../runner/scenario/zone-test/tested-database.ts'
import { pollOrLast } from '../../base/std/poll.ts'
import type { DatabaseHooks } from '../hooks.ts'
import { unavailableWithout } from './review.ts'

/** The clients use only the test's topic. The user's own topics are judged by where their replicas were. */
const hooks: DatabaseHooks = {
  trial(defaults) {
    let before: DatabaseReview | undefined
    let doubts: readonly string[] = []
    return {
      ...defaults,
      review: async (context) => (before = await defaults.review(context)),
      async unavailableData(context, zone) {
        const causes = unavailableWithout(zone, before?.risks ?? [])
        if (causes.length > 0 || before?.answered?.includes(MAJORITY_IN_ONE_ZONE.id)) return causes
        // The controllers' zones are unknown. Clients don't miss them until a leader must change.
        const seen = await pollOrLast(
          { what: 'an active controller', budget: 'peerDown', intervalMs: 1000 },
          async () => (await defaults.diagnose?.(context, zone)) ?? [],
          ({ length }) => length === 0,
        )
        doubts = seen.map(({ reason }) => reason)
        return []
      },
      settle: async (context, state) => [
        ...doubts,
        ...((await defaults.settle?.(context, state)) ?? []),
      ],
    }
  },
}

// oxlint-disable-next-line import/no-default-export -- the definition names this module
export default hooks
