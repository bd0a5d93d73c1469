import { appendFile, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import type { Run } from '../run/run.ts'
import { conductScenario, type ScenarioControl } from '../worker/conduct.ts'
import { emptyRun } from '../worker/testing/empty-run.ts'
import { reportRun } from './report-run.ts'
import { assembleResults, withoutResult } from './results.ts'
import { InconclusiveError } from '../../base/model/errors.ts'
import { faultSummary } from '../../report/fault-summary.ts'
import { down, scenarioLoad } from '../../verdict/testing/made-up-load.ts'
import { readRun } from '../../report/read-run.ts'

const scenarioNamed = (name: string) => ({
  id: `db/file/${name}`,
  file: 'scenarios/db/file.scenario.ts',
  title: name,
  options: { tags: [] },
})
const [one, two] = [scenarioNamed('one'), scenarioNamed('two')]
const seen = { check: 'seen', verdict: 'true', summary: 'It was seen.', examined: 1 } as const
const doubt = { check: 'awaited', verdict: 'unknown', summary: 'An await is missing.' } as const

const newRun = (selected: Run['selected'] = [one, two]) => emptyRun(selected)

async function pass(run: Run, info = one, afterHeal = async (_control: ScenarioControl) => {}) {
  const controls: ScenarioControl[] = []
  const body = async (control: ScenarioControl) => {
    control.evidence(seen)
    controls.push(control)
  }
  await conductScenario(run, info, body, { afterHeal })
  return controls[0]!
}

async function report(run: Run, whyStopped?: string) {
  const end = {
    whyMissing: 'the worker died.',
    whyStopped,
    harnessErrors: [],
    interruptedBy: undefined,
    undoErrors: [],
    leaks: [],
  }
  const summary = await reportRun(run, [], end)
  for (const file of ['junit.xml', 'report.html']) {
    expect(await readFile(join(run.dir, file), 'utf8')).toContain(two.id)
  }
  return summary
}

test('a worker that died while it wrote a result leaves all reports', async () => {
  const run = await newRun()
  await pass(run)
  await appendFile(join(run.dir, 'results.ndjson'), `{"id":"${two.id}","outcome":"pa`)
  expect((await report(run)).results).toMatchObject([
    { outcome: 'pass' },
    { outcome: 'unknown', reason: 'It never began: the worker died.' },
  ])
})

test('an invalid result is a defect of the harness, and the others are reported', async () => {
  const run = await newRun()
  await pass(run)
  await appendFile(join(run.dir, 'results.ndjson'), `null\n{"id":"${two.id}","outcome":"pass"}\n`)
  expect(withoutResult(run.dir, run.selected)).toEqual([])
  expect(await report(run)).toMatchObject({
    exitCode: 5,
    results: [
      { outcome: 'pass' },
      { outcome: 'unknown', reason: expect.stringContaining('is invalid: file:') },
    ],
  })
})

test('a doubt takes a pass back, during the clean-up and after it', async () => {
  const run = await newRun()
  await expect(pass(run, one, async (control) => control.evidence(doubt))).rejects.toThrow(
    doubt.summary,
  )
  const control = await pass(run, two)
  control.evidence(doubt)
  const unknown = { outcome: 'unknown', reason: doubt.summary }
  expect(await report(run)).toMatchObject({ exitCode: 2, results: [unknown, unknown] })
})

test.for([1, 2])('a run that is stopped after %i passes is not green', async (count) => {
  const run = await newRun()
  for (const info of [one, two].slice(0, count)) await pass(run, info)
  const whyStopped = 'The run was stopped, because the consent was deleted.'
  expect(await report(run, whyStopped)).toMatchObject({
    exitCode: 2,
    verdictText: expect.stringContaining('because the consent was deleted'),
    results: [{ outcome: 'pass' }, { outcome: 'unknown', reason: whyStopped }],
  })
})

test('a run that was killed during a fault has injected it', async () => {
  const run = await newRun([{ ...one, options: { tags: [], faults: ['drain-zone'] } }])
  const about = { scenario: one.id, subject: 'zone/a', data: { fault: 'drain-zone' } }
  for (const [atMs, kind] of ['clients.started', 'fault.planned', 'fault.injected'].entries())
    run.timeline.emit({ ...about, kind, atMs })
  const ofCleanUp = await assembleResults(run.dir, run, [], 'it was killed')
  for (const results of [ofCleanUp, (await readRun(run.dir)).summary.results])
    expect(faultSummary(results)).toMatchObject([{ isInjected: true, hadClients: true }])
})

test.for([undefined, new InconclusiveError('Too few answers.')])(
  'a missed goal fails a scenario that ended with %s',
  async (error) => {
    const run = await newRun([one])
    Object.assign(run.options, { goals: { rtoMs: 10_000 } })
    const whenFailed = vi.fn<() => void>()
    const body = async (control: ScenarioControl) => {
      control.fault?.('zone-outage')()
      control.evidence(seen)
      control.load?.(() => scenarioLoad({ fate: down(0, 30) }))
      if (error) throw error
    }
    await expect(conductScenario(run, one, body, { whenFailed })).rejects.toThrow(
      'downtime of 30 s',
    )
    expect(await assembleResults(run.dir, run, [], '')).toMatchObject([
      { outcome: 'fail', errorClass: 'MissedGoalError' },
    ])
    expect(whenFailed).toHaveBeenCalledOnce()
  },
)

test('a load that cannot be collected passes nothing', async () => {
  const run = await newRun([one])
  const ended = conductScenario(run, one, async (control) => {
    control.evidence(seen)
    control.load?.(() => {
      throw new InconclusiveError('The log has a gap.')
    })
  })
  await expect(ended).rejects.toThrow('The log has a gap.')
  expect(await assembleResults(run.dir, run, [], '')).toMatchObject([{ outcome: 'unknown' }])
})
