import { z } from 'zod'

/** Why a scenario was skipped. The result's `reason` says the same to people. */
export const skipSchema = z.object({
  /**
   * - `unmet-need`: the target or the database lacks what the scenario needs.
   * - `ineffective-fault`: the fault was tried, and this cluster doesn't let it work.
   * - `earlier-failure`: an earlier trial did not pass.
   * - `no-turn-left`: each zone has had its trial.
   * - `declared`: its file says so, with `skip`, `todo` or another scenario's `only`.
   * - `other`: an earlier version wrote the result, and its reason fits no other kind.
   */
  kind: z.enum([
    'unmet-need',
    'ineffective-fault',
    'earlier-failure',
    'no-turn-left',
    'declared',
    'other',
  ]),
  /** Set if AWS forbids the fault on these nodes. `--require` doesn't demand such a scenario. */
  isForGood: z.literal(true).exactOptional(),
})
export type SkipKind = z.infer<typeof skipSchema>['kind']
