import { z } from 'zod'
import { PreflightError } from '../../base/model/errors.ts'
import type { TargetDescription, Zone } from '../../base/model/target.ts'

/** A zone as a scenario gives it: its name, or an item of the fixture `zones`. */
export type ZoneLike = string | Pick<Zone, 'name'>

/** These check only the form. `resolveZone` knows which zones there are. */
export const zoneLikeSchema = z.custom<ZoneLike>(
  isZoneLike,
  'expected a zone, such as pod.zone or an item of the fixture zones',
)
export const zoneListSchema = z
  .array(zoneLikeSchema, 'expected a list of zones')
  .min(1, 'expected one or more zones')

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

/** Whether a value has the form of a zone. A pod has a name too, but it has more, and no nodes. */
export function isZoneLike(value: unknown): value is ZoneLike {
  if (typeof value === 'string') return true
  if (typeof value !== 'object' || value === null || !('name' in value)) return false
  return typeof value.name === 'string' && ('nodes' in value || Object.keys(value).length === 1)
}

/** The name of a zone, whether or not the target has it. */
export function zoneNameOf(zone: ZoneLike): string {
  return typeof zone === 'string' ? zone : zone.name
}

function choiceOf({ zones, scope }: ZonesOfRun): string {
  return `The ${scope ? 'run' : 'cluster'} has ${zones.map(({ name }) => name).join(', ')}.`
}
