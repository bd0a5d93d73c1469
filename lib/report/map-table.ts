import type { MappedPod, MappedZone, ZoneMap } from '../base/model/zone-map.ts'
import { firstFew } from '../base/std/list-of.ts'
import { formatDuration } from '../base/std/text.ts'
import type { Table } from './opening.ts'

const MOST_PODS = 8

/** The moments of a map, each with its name. */
export function momentsOf({
  beforeFault,
  beforeHeal,
  atWorst,
}: ZoneMap): (readonly [string, readonly MappedZone[]])[] {
  if (atWorst) {
    return [
      ['before the fault', beforeFault],
      [`${formatDuration(atWorst.atMs)} into the fault`, atWorst.zones],
    ]
  }
  return [
    ['before the fault', beforeFault],
    ...(beforeHeal ? [['before the heal', beforeHeal] as const] : []),
  ]
}

/** The map of the zones as text: a row for each zone, and a column for each moment. */
export function mapTable(map: ZoneMap): Table {
  const moments = momentsOf(map)
  const { pending } = map.atWorst ?? map
  const rows = map.beforeFault.map(({ zone }, at) => [
    zone,
    ...moments.map(([, zones]) => cellOf(zones[at])),
  ])
  return {
    columns: ['zone', ...moments.map(([name]) => name)],
    rows: pending.length === 0 ? rows : [...rows, ['no node', '-', firstFew(pending, MOST_PODS)]],
  }
}

function cellOf(zone: MappedZone | undefined): string {
  if (zone?.isLost) return 'lost'
  const pods = (zone?.nodes ?? []).flatMap((node) => node.pods)
  const withRoleFirst = pods.toSorted(
    (a, b) => Number(a.roles.length === 0) - Number(b.roles.length === 0),
  )
  return firstFew(withRoleFirst.map(podText), MOST_PODS) || '-'
}

/** `db-0 (primary, voter)` */
export function podText({ name, roles, isDown }: MappedPod): string {
  const notes = [...roles, ...(isDown ? ['not Ready'] : [])]
  return notes.length === 0 ? name : `${name} (${notes.join(', ')})`
}
