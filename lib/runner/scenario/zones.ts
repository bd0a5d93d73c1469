import { PreflightError } from '../../base/model/errors.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import {
  isZoneLike,
  type ZoneLike,
  zoneLikeSchema,
  zoneListSchema,
  zoneNameOf,
} from '../../base/model/zone-like.ts'

export { isZoneLike, type ZoneLike, zoneLikeSchema, zoneListSchema, zoneNameOf }

type ZonesOfRun = Pick<TargetDescription, 'zones' | 'scope'>

/**
 * The names of the zones that a scenario has given, each of them once.
 *
 * @throws PreflightError for an empty list, and for anything in it that is no zone of the target
 */
export function resolveZones(given: readonly ZoneLike[], target: ZonesOfRun): string[] {
  const list: unknown = given
  if (!Array.isArray(list) || list.length === 0) {
    throw new PreflightError(`A list of one or more zones is needed. ${choiceOf(target)}`)
  }
  return [...new Set(Array.from(given, (zone) => resolveZone(zone, target)))]
}

/**
 * The name of a zone that a scenario has given.
 *
 * @throws PreflightError if it is no zone, or one in which the run has no nodes
 */
export function resolveZone(given: ZoneLike, target: ZonesOfRun): string {
  if (!isZoneLike(given)) {
    throw new PreflightError(
      `A zone must be a name, such as pod.zone, or an item of the fixture zones. ${choiceOf(target)}`,
    )
  }
  const name = zoneNameOf(given)
  if (target.zones.some((zone) => zone.name === name)) return name
  const where = target.scope ? ' among the nodes that this run may touch' : ''
  throw new PreflightError(`There is no zone ${name}${where}. ${choiceOf(target)}`)
}

function choiceOf({ zones, scope }: ZonesOfRun): string {
  return `The ${scope ? 'run' : 'cluster'} has ${zones.map(({ name }) => name).join(', ')}.`
}
