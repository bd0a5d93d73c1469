import { PreflightError } from '../../base/model/errors.ts'
import { canSearchDuring, SEARCH_MS } from '../../base/model/headroom.ts'
import { setupOfId } from '../../base/model/run-time.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { TRIAL_KINDS, trialKindOf } from '../../base/model/trial-kinds.ts'
import { listOf } from '../../base/std/list-of.ts'
import { heldLonger } from './choose-scenarios.ts'
import { type SearchFlags, wantsHeadroom } from './wants-headroom.ts'

/**
 * The ids of the scenarios that search for headroom: one trial of each test of each zone, and every other scenario
 * with a fault that allows it.
 *
 * @throws PreflightError if the flag finds none, or if the goal has no rate that it could be a factor of
 */
export function chooseSearches(selected: readonly ScenarioInfo[], flags: SearchFlags): string[] {
  const { databases = {}, goals } = flags.settings ?? {}
  const hasGoal = goals?.headroom !== undefined
  const able = selected.filter(
    (info) =>
      (info.options.forHeadroom ?? wantsHeadroom(info, flags)) &&
      info.options.faults?.some(canSearchDuring),
  )
  const searching = able.filter((info) => !info.options.eachZone || info === trialOf(info, able))
  if (flags.headroom && searching.length === 0) {
    throw new PreflightError(
      '--headroom needs a fault that keeps a zone or a node away, and no chosen scenario has one.',
      { hint: 'Choose the test of each zone, with -f PATH or a filter like cassandra/each-zone.' },
    )
  }
  const setups = new Set(searching.map(({ id }) => setupOfId(id)))
  const unrated = [...setups].filter((one) => (flags.rate ?? databases[one]?.rate) === undefined)
  if (hasGoal && unrated.length > 0) {
    throw new PreflightError(
      `The goal headroom is a factor of your rate, but none is stated for ${listOf(unrated)}.`,
      { hint: `Add --rate, or set databases.${unrated[0]}.rate.` },
    )
  }
  return searching.map(({ id }) => id)
}

/** If a filter leaves out the trial that is made for it, the first outage is that of the most dangerous zone. */
function trialOf({ file }: ScenarioInfo, able: readonly ScenarioInfo[]): ScenarioInfo | undefined {
  const trials = able.filter((info) => info.file === file && info.options.eachZone)
  const ofKind = (kind: unknown): ScenarioInfo | undefined =>
    trials.find((info) => trialKindOf(info) === kind)
  return ofKind(TRIAL_KINDS.headroom) ?? ofKind(TRIAL_KINDS.outage) ?? trials[0]
}

/**
 * Adds the longest time of a search to these scenarios' times, from which all estimates are made. The lost server
 * may need as long again to catch up with its writes.
 */
export function withSearchTimes(
  selected: readonly ScenarioInfo[],
  searches: readonly string[] = [],
): ScenarioInfo[] {
  return selected.map((info) =>
    searches.includes(info.id) ? heldLonger(info, (2 * SEARCH_MS) / 1000) : info,
  )
}
