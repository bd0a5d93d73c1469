import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { ZoneHistory } from '../../../traffic/agent/remote/fleet.ts'
import { writeHistory } from '../../../traffic/agent/remote/history-file.ts'
import type { RemoteAgent } from '../../../traffic/agent/remote/remote-agent.ts'
import { APPLICATION } from '../../../base/model/application.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import { FACTS_FILE, factsFileText } from '../../../base/model/facts-file.ts'
import type { LoadFacts } from '../../../base/model/rate.ts'
import { writeFileAtomic } from '../../../base/std/atomic-file.ts'
import { slug } from '../../../base/std/ids.ts'
import type { ScenarioContext } from '../context.ts'
import { phaseEvents } from './phase-events.ts'

/** The folder below `history/<scenario>/` for clients that start now. A trial keeps only its last ones. */
export function nextHistoryFolder(context: ScenarioContext, subject: string): string {
  const { length } = phaseEvents(context).filter(
    (one) => one.kind === 'clients.started' && one.subject === subject,
  )
  if (length > 0 && !context.control.info.options.eachZone) return `${subject}-${length + 1}`
  return subject === APPLICATION ? APPLICATION : ''
}

/** Writes the histories into a folder below `history/<scenario>/`. */
export async function writeHistories(
  { run, control }: ScenarioContext,
  { subject, below }: { readonly subject: string; readonly below: string },
  histories: readonly ZoneHistory[],
  agents: readonly RemoteAgent[],
  facts: LoadFacts,
): Promise<void> {
  const folder = join(run.dir, 'history', slug(control.info.id), below)
  await mkdir(folder, { recursive: true })
  for (const { zone, records } of histories) {
    await writeHistory(join(folder, `${zone}.ndjson`), records)
  }
  await writeFileAtomic(join(folder, FACTS_FILE), factsFileText(facts))
  const data = {
    zones: histories.map((history) => summaryOf(history)),
    agents: agents.map(({ zone, pod, transport, clocks }) => ({
      zone,
      pod,
      transport: transport.name,
      clocks: clocks.samples,
    })),
  }
  await writeFileAtomic(join(folder, 'clients.json'), `${JSON.stringify(data, null, 2)}\n`)
  run.timeline.emit({
    kind: 'clients.stopped',
    subject,
    text: data.zones
      .map(({ zone, ok, fail, info }) => `${zone}: ${ok} ok, ${fail} fail, ${info} info`)
      .join('; '),
    data,
  })
}

function summaryOf({ zone, records, ...rest }: ZoneHistory) {
  const count = (wanted: OperationRecord['outcome']): number =>
    records.filter(({ outcome }) => outcome === wanted).length
  return { zone, ok: count('ok'), fail: count('fail'), info: count('info'), ...rest }
}
