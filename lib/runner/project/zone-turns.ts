import { PreflightError } from '../../base/model/errors.ts'
import { plainShape } from '../../base/model/lab-shape.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { chooseFrom } from '../../base/std/nearest.ts'

export interface CountedZone {
  readonly name: string
  readonly nodes: readonly unknown[]
}

/** The zones of the plain lab. */
export const LAB_ZONES = plainShape().zones.map(({ name }) => name)

/** 2 for `outage-2` of `eachZone()`; 0 for every scenario that is not one of these outages. */
export function turnOf({ id, options }: Pick<ScenarioInfo, 'id' | 'options'>): number {
  return options.eachZone ? Number(/\/outage-(\d+)$/.exec(id)?.[1] ?? 0) : 0
}

/**
 * Leaves out the outages of the zone test for which the target has no zone. A turn that was chosen
 * without the first one stays, and is skipped with its reason.
 *
 * @param zones the target's; undefined for a lab that is not up
 * @param only the value of `--zone`
 * @throws PreflightError if the target doesn't have that zone
 */
export function fitToZones(
  selected: readonly ScenarioInfo[],
  zones: readonly CountedZone[] | undefined,
  only?: string,
): ScenarioInfo[] {
  const names = zones?.filter(({ nodes }) => nodes.length > 0).map(({ name }) => name) ?? LAB_ZONES
  if (only !== undefined && !names.includes(only)) {
    throw new PreflightError(`--zone: the target has no usable node in a zone "${only}".`, {
      hint: chooseFrom(only, names),
    })
  }
  return firstTurns(selected, Math.max(1, names.length))
}

/** Keeps this many outages of each zone test, and all other scenarios. */
export function firstTurns<T extends ScenarioInfo>(selected: readonly T[], count: number): T[] {
  const begun = new Set(selected.filter((info) => turnOf(info) === 1).map(({ file }) => file))
  return selected.filter((info) => turnOf(info) <= count || !begun.has(info.file))
}
