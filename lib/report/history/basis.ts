import { dirname, join } from 'node:path'
import { z } from 'zod'
import { comparedIn } from '../../base/model/run-options.ts'
import type { RunSummary } from '../../base/model/summary.ts'
import { hadShortTimers } from '../../base/model/target.ts'
import { readStoredJson } from '../stored-data.ts'

const optionsSchema = z.object({ options: z.record(z.string(), z.unknown()) })

/** What two runs must share, or their figures mean different things: `lab, timers short`. */
export function basisOf(
  { target, sabotage }: RunSummary,
  asked: Readonly<Record<string, unknown>> = {},
): string {
  const timers = hadShortTimers(target, asked) ? 'short' : undefined
  const options: typeof asked = { ...asked, timers }
  const given = comparedIn('history').filter((name) => options[name] !== undefined)
  const word = (name: string, value: unknown): string =>
    value === true ? name : `${name} ${typeof value === 'string' ? value : JSON.stringify(value)}`
  return [
    target.kind === 'lab' ? 'lab' : `${target.kind} ${target.context}`,
    ...given.map((name) => word(name.replace('Asked', ''), options[name])),
    ...(sabotage === undefined ? [] : [`defect ${sabotage}`]),
  ].join(', ')
}

/** The basis of the run in a folder. A merged report has that of its first run. */
export async function readBasis(dir: string, summary: RunSummary): Promise<string> {
  const parts = (summary.parts ?? []).map(({ runId }) => join(dirname(dir), runId))
  for (const folder of [dir, ...parts]) {
    // A merged report has no such file, and neither has an answer that needed no run.
    const run = await readStoredJson(join(folder, 'run.json'), optionsSchema)
    if (run) return basisOf(summary, run.options)
  }
  return basisOf(summary)
}
