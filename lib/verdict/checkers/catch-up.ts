import type { CatchUp } from '../../base/model/catch-up.ts'
import { catchUpSentences } from '../../base/wording/catch-up-text.ts'
import { formatDuration } from '../../base/std/text.ts'

/** What a run demands of a returning server. */
export interface CatchUpLimit {
  /** The goal `catchUp`. */
  readonly goalMs?: number | undefined
}

/**
 * The one rule for trials and scenarios.
 *
 * @param limit absent unless the run has a rate, a size or the goal. A replica may lag on purpose.
 */
export function judgeCatchUp(
  catchUp: CatchUp | undefined,
  limit: CatchUpLimit | undefined,
): { wrong: string[]; unknown: string[] } {
  if (!catchUp || !limit) return { wrong: [], unknown: [] }
  const { state, ms, lackedMs = ms } = catchUp
  const { goalMs = Infinity } = limit
  const told = catchUpSentences(catchUp)
  if (state === 'unknown') return { wrong: [], unknown: goalMs < Infinity ? told : [] }
  const missed = [`${told.join(' ')} The goal is ${formatDuration(goalMs)}.`]
  if (lackedMs > goalMs) return { wrong: missed, unknown: [] }
  if (state === 'falling-behind') return { wrong: told, unknown: [] }
  return { wrong: [], unknown: ms > goalMs ? missed : state === 'behind' ? told : [] }
}
