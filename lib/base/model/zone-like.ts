import { z } from 'zod'
import type { Zone } from './target.ts'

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
