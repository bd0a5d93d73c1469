import { setTimeout } from 'node:timers/promises'
import type { ScenarioControl } from '../../../../lib/runner/worker/conduct.ts'
import { cordon, demo } from '../../demo.ts'

/** Sees a verdict and hangs. In a resumed run it passes. */
async function hangsAtFirst(control: ScenarioControl, verdict: 'true' | 'false'): Promise<void> {
  const isFirst = control.run.options.resumes === undefined
  await cordon(control, 'node-a')
  control.evidence({ check: 'seen', verdict: isFirst ? verdict : 'true', summary: 'it was seen' })
  if (!isFirst) return
  control.run.timeline.emit({ kind: 'test.stuck' })
  await setTimeout(3_600_000)
}

demo('refuted', { tags: ['resumed'], typicalSeconds: 600 }, (control) =>
  hangsAtFirst(control, 'false'),
)
demo('slow', { tags: ['resumed'], typicalSeconds: 600 }, (control) => hangsAtFirst(control, 'true'))
