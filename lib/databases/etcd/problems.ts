import type { DatabaseView } from '../../base/model/database-definition.ts'
import type { DriverOptions } from '../../base/model/driver.ts'
import { listOf } from '../../base/std/list-of.ts'

export interface Details {
  readonly clusterId: string
}

/** Why the members are not one cluster. */
export function problems({ servers }: DatabaseView<DriverOptions, Details>): string[] {
  const leaders = servers.filter(({ isPrimary }) => isPrimary)
  const [leader] = leaders
  if (!leader) return ['None of the pods is the leader.']
  if (leaders.length > 1) return [`${listOf(leaders.map(({ pod }) => pod))} are each a leader.`]
  return servers
    .filter(({ details }) => details?.clusterId !== leader.details?.clusterId)
    .map(({ pod }) => `${pod} is in another cluster than ${leader.pod}.`)
}
