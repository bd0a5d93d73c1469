import { derived, type Fact, isCertain, riskiest } from '../../../base/model/fact.ts'
import type { Settings } from '../../../discovery/server-config/settings.ts'
import type { Member } from '../../../discovery/topology/parts.ts'

export const TAGS = ['nofailover', 'failover_priority', 'nosync', 'sync_priority', 'nostream'].map(
  (name) => `tags.${name}`,
)

/** The tags that hold a workload's servers back, each as it is written: `nosync: true`. */
export interface Tags {
  readonly noFailover: Fact<string> | undefined
  readonly noSync: Fact<string> | undefined
}

export type TaggedServer = Member & Tags

/** @param settings those of one workload */
export function tagsOf(settings: Settings): Tags {
  return {
    noFailover: tagOf(settings, 'nofailover', 'failover_priority'),
    noSync: tagOf(settings, 'nosync', 'sync_priority') ?? tagOf(settings, 'nostream'),
  }
}

/** A priority of 0 or less has the same effect as the tag, unless the tag is set to false. */
function tagOf(settings: Settings, name: string, priority?: string): Fact<string> | undefined {
  const tag = riskiest(settings.booleans(`tags.${name}`), (value) => value)
  if (tag?.value) return derived(`${name}: true`, tag)
  if (priority === undefined || (tag && isCertain(tag))) return undefined
  const priorities = settings.resolved(`tags.${priority}`)
  const numbers = priorities.map(({ value }) => Number.parseInt(value, 10)).filter(Number.isInteger)
  return numbers.length > 0 && numbers.every((one) => one <= 0)
    ? derived(`${priority}: ${numbers[0]}`, ...priorities)
    : undefined
}
