import { setupOfId } from '../../base/model/run-time.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { databaseOf } from '../../discovery/recognition/known-databases.ts'
import type { RunOptions } from '../run/records.ts'

/** Names the setups for which the goal `catchUp` can only give an unknown verdict. */
export function notesOnCatchUp(
  selected: readonly Pick<ScenarioInfo, 'id'>[],
  { goals }: Pick<RunOptions, 'goals'>,
): string[] {
  if (goals?.catchUpMs === undefined) return []
  return [...new Set(selected.map(({ id }) => setupOfId(id)))]
    .filter((setup) => !databaseOf(setup)?.tellsCatchUp)
    .map(
      (setup) =>
        `zonefall can't tell when a server of ${setup} has caught up. With the goal catchUp, the verdict on its faults will be unknown.`,
    )
}
