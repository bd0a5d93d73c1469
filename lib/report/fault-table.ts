import { returnSentences } from '../base/wording/catch-up-text.ts'
import type { FaultNumbers, ZoneService } from '../base/model/fault-numbers.ts'
import { listOf } from '../base/std/list-of.ts'
import { cutLine } from '../base/std/text.ts'
import { headroomSentences } from '../base/wording/headroom-text.ts'
import { DOWNTIME_COLUMNS } from '../base/wording/outage-text.ts'
import { loadSentences } from './carried-load.ts'
import {
  courseText,
  downtimeCells,
  lossSentences,
  shareText,
  unmeasuredSentences,
} from './fault-numbers.ts'
import { lengthSentences, shutdownSentences } from './injected-faults.ts'
import { recoverySentences } from './recovery-text.ts'

export const FAULT_COLUMNS = ['clients in', 'requests', 'served', ...DOWNTIME_COLUMNS] as const

/** The figures of one fault. */
export interface FaultTable {
  readonly title: string
  /** One for the clients of each zone. */
  readonly rows: readonly (readonly string[])[]
  readonly notes: readonly string[]
}

/** @param at the fault's place among all of its scenario */
export function faultTable(
  { phases, zones, application = [], rpo, injected = [], recovery, load }: FaultNumbers,
  at: number,
  all: readonly FaultNumbers[],
): FaultTable {
  const name = all.length > 1 ? `Fault ${at + 1} of ${all.length}` : 'Fault'
  const what = phases
    .filter(({ phase }) => phase === 'fault-injected')
    .map(({ evidence }) => evidence.replace(/\.?$/, ''))
  const hit = [...new Set(injected.flatMap((fault) => fault.zones))]
  const where = hit.every((zone) => what.join().includes(zone)) ? '' : ` in ${listOf(hit)}`
  return {
    title: cutLine(what.length === 0 ? name : `${name}${where}: ${what.join('; ')}`, 200),
    rows: [
      ...zones.map((zone) => row(zone.zone, zone)),
      ...application.map((zone) => row(`${zone.zone}, application`, zone)),
    ],
    notes: [
      ...unmeasuredSentences({ zones, application }),
      ...lossSentences(rpo),
      ...loadSentences(load),
      ...headroomSentences(load?.headroom),
      ...shutdownSentences(injected),
      ...lengthSentences(injected),
      courseText(phases),
      ...recoverySentences(recovery),
      ...returnSentences(all[at]?.catchUp),
    ],
  }
}

function row(name: string, zone: ZoneService): string[] {
  if (zone.due === 0) return [name, '0', '-', '-', '-']
  return [name, zone.due.toLocaleString('en-US'), shareText(zone), ...downtimeCells([zone])]
}
