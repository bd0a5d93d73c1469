import type { ScenarioResult } from '../../base/model/scenario.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { isUnfinished } from '../../report/missing-result.ts'
import type { Run } from '../run/run.ts'

/**
 * Adds the command that repeats a failed or unknown scenario. A trial's zone depends on the trials
 * before it, so its command chooses all that the run chose.
 */
export function withRepeat(
  result: ScenarioResult,
  { options, seed, selected }: Pick<Run, 'options' | 'seed' | 'selected'>,
): ScenarioResult {
  const { commandLine, asksZoneLoss, answersFor, sabotage, holdMs } = options
  const isOpen = result.outcome === 'fail' || result.outcome === 'unknown'
  // It makes no sense to repeat what a guard has stopped, and --resume runs what is unfinished.
  if (!commandLine || !isOpen || result.isStopped || isUnfinished(result)) return result
  const isTrial = selected.some((info) => info.id === result.id && info.options.eachZone)
  const hold = holdMs !== undefined && result.faults?.length ? ['--hold', `${holdMs / 1000}s`] : []
  const choice =
    isTrial || (asksZoneLoss && !answersFor) ? commandLine.choice : [result.id, ...hold]
  const words = [...choice, ...commandLine.options, '--seed', seed].map(shellWord)
  const variables = Object.entries({ ZONEFALL_SABOTAGE: sabotage, ...commandLine.variables })
  const settings = variables.flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${shellWord(value)}`],
  )
  return { ...result, repeat: [...settings, 'npx zonefall run', ...words].join(' ') }
}
