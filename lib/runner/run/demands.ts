import type { RunOptions } from '../../base/model/run-options.ts'
import type { CatchUpLimit } from '../../verdict/checkers/catch-up.ts'
import { NOT_CAUGHT_UP, UNMEASURED_GOALS } from '../../verdict/goals.ts'
import { fileStem } from '../project/collect.ts'

/** What a run asks of one database. The rates and sizes of other databases don't count. */
export interface Demands extends Pick<RunOptions, 'goals' | 'holdMs' | 'accept'> {
  /** In operations a second. */
  readonly rate?: number | undefined
  /** In bytes. */
  readonly size?: number | undefined
  /** The goal `headroom`, if the scenario is one that searches. */
  readonly headroom?: number | undefined
  /** See `checkCatchUp`. */
  readonly catchUp?: CatchUpLimit | undefined
}

export function demandsOf(
  options: Pick<RunOptions, 'goals' | 'holdMs' | 'accept' | 'rates' | 'sizes' | 'searches'>,
  scenarioFile: string,
  scenarioId = '',
): Demands {
  const [setup = ''] = fileStem(scenarioFile).split('/')
  const [rate, size] = [options.rates?.[setup], options.sizes?.[setup]]
  const goalMs = options.goals?.catchUpMs
  const catchUp: CatchUpLimit = {
    goalMs,
    ...(options.accept?.includes(UNMEASURED_GOALS) && { mayBeUnmeasured: true }),
    ...(options.accept?.includes(NOT_CAUGHT_UP) && { mayLag: true }),
  }
  const headroom = options.searches?.includes(scenarioId) ? options.goals?.headroom : undefined
  return { ...options, rate, size, catchUp, headroom }
}

/** Whether a run wants to know more of a returning server than that it catches up. */
export function asksOfReturn({ goals, rate, size }: Demands): boolean {
  return (goals?.catchUpMs ?? rate ?? size) !== undefined
}
