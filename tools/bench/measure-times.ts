import { join } from 'node:path'
import { program } from 'commander'
import { readRunFile, RUN_FILES } from '../../lib/runner/run/run.ts'
import before from '../../lib/base/model/measured-times.json' with { type: 'json' }
import { holdsOf } from '../../lib/base/model/fault-events.ts'
import { estimateRunTime } from '../../lib/base/model/run-time.ts'
import { scenarioResultSchema } from '../../lib/base/model/scenario.ts'
import { readTimeline } from '../../lib/report/records.ts'
import { readStoredLines } from '../../lib/report/stored-data.ts'
import { pairSpans } from '../../lib/report/spans.ts'
import { writeFileAtomic } from '../../lib/base/std/atomic-file.ts'
import { measureTimes, type TimedRun } from './run-times.ts'

const FILE = join(import.meta.dirname, '../../lib/base/model/measured-times.json')

program
  .name('node tools/bench/measure-times.ts')
  .description('Updates the times behind all estimates from runs on the lab.')
  .argument('<folder...>', 'folders of runs')
  .parse()

const runs: TimedRun[] = []
for (const dir of program.args) {
  const run = await readTimedRun(dir)
  console.log(`${dir}: ${typeof run === 'string' ? `left out, because ${run}` : compare(run)}`)
  if (typeof run !== 'string') runs.push(run)
}
if (runs.length === 0) program.error('error: None of these folders can be used.')
const times = measureTimes(runs, before)
await writeFileAtomic(FILE, `${JSON.stringify(times, null, 2)}\n`)
console.log(`${FILE} has the times of ${Object.keys(times.scenarios).length} scenarios.`)

/** The run, or why its times are not typical. */
async function readTimedRun(dir: string): Promise<TimedRun | string> {
  const file = await readRunFile(dir).catch(() => undefined)
  if (!file) return 'it has no run.json that can be read'
  const { selected, stages = [], options } = file
  if (stages.some(({ atOnce }) => atOnce > 1)) return 'it ran files in parallel; use --parallel 1'
  if (
    options.fresh ||
    options.sabotage !== undefined ||
    Object.keys(options.manifests).length > 0
  ) {
    return 'it ran with --fresh, --manifests or a planted defect'
  }
  const results = [...readStoredLines(join(dir, RUN_FILES.results), scenarioResultSchema)]
  const events = readTimeline(join(dir, RUN_FILES.timeline))
  const hasOwnHold = options.holdMs !== undefined
  return { selected, results, spans: pairSpans(events), holds: holdsOf(events), hasOwnHold }
}

/** Shows how good the estimate was before this update. */
function compare({ selected, results }: TimedRun): string {
  const ran = selected.filter(({ id }) =>
    results.some((one) => one.id === id && one.outcome !== 'skipped'),
  )
  const tookMs = Math.max(0, ...results.map((one) => one.startedAtMs + one.durationMs))
  return `${ran.length} scenarios took ${Math.round(tookMs / 1000)} s; the estimate was ${estimateRunTime(ran).typicalSeconds} s`
}
