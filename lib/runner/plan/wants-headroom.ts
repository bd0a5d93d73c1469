import { setupOfId } from '../../base/model/run-time.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { Settings } from '../config/settings.ts'

/** The flags and settings that bear on a search for headroom. */
export interface SearchFlags {
  readonly headroom?: true | undefined
  readonly rate?: number | undefined
  readonly settings?: Pick<Settings, 'databases' | 'goals'> | undefined
}

/** Whether the flag, the goal or a setting asks for the headroom of a scenario's database. */
export function wantsHeadroom({ id }: ScenarioInfo, { headroom, settings }: SearchFlags): boolean {
  const { databases = {}, goals } = settings ?? {}
  return headroom ?? (goals?.headroom !== undefined || databases[setupOfId(id)]?.headroom === true)
}
