import { join } from 'node:path'
import type { TimelineEvent } from '../../../base/model/timeline.ts'
import { readNdjson } from '../../../base/std/ndjson.ts'
import { RUN_FILES } from '../../run/run.ts'
import type { ScenarioContext } from '../context.ts'
import { LEASE_LOST } from './seen-to-act.ts'
import { POD_READY } from './phases.ts'

/** The events of the timeline from which a scenario's phases are made. */
export function phaseEvents({ run, control }: ScenarioContext): TimelineEvent[] {
  const { records } = readNdjson(join(run.dir, RUN_FILES.timeline), asEvent)
  return records.filter(
    ({ scenario, kind }) =>
      scenario === control.info.id || kind === LEASE_LOST || kind === POD_READY,
  )
}

/** The file is our own, so its content has our own types. */
function asEvent(value: unknown): TimelineEvent {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return value as TimelineEvent
}
