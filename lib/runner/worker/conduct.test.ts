import { once } from 'node:events'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import {
  CheckFailedError,
  CleanupError,
  InconclusiveError,
  UnmetNeedError,
} from '../../base/model/errors.ts'
import { FREEZE_EVIDENCE } from '../../base/model/freeze.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { FAILED, SPOILED } from '../../base/model/timeline.ts'
import type { ZoneTrial } from '../../base/model/zone-trial.ts'
import { Deadline } from '../../base/std/deadline.ts'
import { readTimeline } from '../../report/records.ts'
import { groupTrial, trialResult } from '../../report/testing/nights.ts'
import { assembleResults } from '../results/results.ts'
import { stopRun } from '../run/run-stop.ts'
import type { Run } from '../run/run.ts'
import { asCall } from './check-calls.ts'
import { type ConductHooks, conductScenario, type ScenarioControl } from './conduct.ts'
import { emptyRun } from './testing/empty-run.ts'

const INFO = { id: 'db/file/one', file: 'scenarios/db/file.scenario.ts', title: 'one' }
const SEEN = { check: 'seen', verdict: 'true', summary: 'It was seen.', examined: 1 } as const
const DOUBT = { check: 'awaited', verdict: 'unknown', summary: 'An await is missing.' } as const
const WRONG = { ...SEEN, verdict: 'false', summary: 'It is wrong.' } as const
const GONE = new InconclusiveError('The fault has ended early.')
const RECEIPT = {
  fields: {},
  receipt: '1',
  acknowledgedAt: '',
  zone: 'a',
  state: 'missing',
} as const

interface Given extends Pick<ConductHooks, 'afterHeal'>, Pick<ScenarioInfo, 'line'> {
  readonly options?: Partial<ScenarioInfo['options']>
  readonly prepare?: (run: Run) => unknown
}

type Body = (control: ScenarioControl) => unknown

async function conducted(body: Body, { options, prepare, afterHeal, ...more }: Given = {}) {
  const info = { ...INFO, ...more, options: { tags: [], ...options } }
  const run = await emptyRun([info])
  prepare?.(run)
  const hooks = { skip: vi.fn<(reason: string) => void>(), whenFailed: vi.fn<() => void>() }
  const thrown = await conductScenario(run, info, async (control) => void (await body(control)), {
    ...hooks,
    ...(afterHeal && { afterHeal }),
  }).then(
    () => 'nothing',
    (error: unknown) => error,
  )
  const events = readTimeline(join(run.dir, 'timeline.ndjson'))
  const told = (kind: string) => events.filter((one) => one.kind === kind)
  const latest = async () => (await assembleResults(run.dir, run, [], ''))[0]!
  return { ...hooks, thrown, told, latest, result: await latest() }
}

const proves: Body = (control) => control.evidence(SEEN)
const fails = (reason: Error) => () => Promise.reject(reason)
const trialWith = (trial: Partial<ZoneTrial>) => trialResult(INFO.id, 1, trial).zoneTest!

test('a pass throws nothing, collects no logs, and tells of no failure', async () => {
  const { result, thrown, told, skip, whenFailed } = await conducted(proves)
  expect([result.outcome, thrown]).toEqual(['pass', 'nothing'])
  expect([FAILED, SPOILED, 'collect.begin'].flatMap(told)).toEqual([])
  expect([skip.mock.calls, whenFailed.mock.calls]).toEqual([[], []])
  expect(result).toMatchObject({ evidence: [SEEN] })
})

test('a run that was stopped begins no scenario', async () => {
  const body = vi.fn<Body>()
  const prepare = (run: Run) => stopRun(run, 'The consent is gone.')
  const { result, thrown } = await conducted(body, { prepare })
  expect(result).toMatchObject({ outcome: 'unknown', reason: 'The consent is gone.' })
  expect(thrown).toBeInstanceOf(InconclusiveError)
  expect(body).not.toHaveBeenCalled()
})

test.for<[object, Given, Body]>([
  [{ kind: 'declared' }, { options: { skip: 'not yet' } }, proves],
  [{ kind: 'unmet-need' }, { options: { needs: { zones: 3 } } }, proves],
  [{ kind: 'unmet-need' }, {}, fails(new UnmetNeedError('It needs a proxy.'))],
  [
    { kind: 'unmet-need', isForGood: true },
    {
      options: { faults: ['stop-instance'] },
      prepare: ({ target }) => Object.assign(target, { forbiddenByAws: ['stop-instance'] }),
    },
    proves,
  ],
])('a skip %j is told to the test runner', async ([kind, given, body]) => {
  const { result, thrown, skip } = await conducted(body, given)
  expect([result.outcome, result.skip, thrown]).toEqual(['skipped', kind, 'nothing'])
  expect(skip.mock.calls).toEqual([[result.reason]])
})

test.for([
  ['fail', new CheckFailedError('It is wrong.'), 1],
  ['unknown', new InconclusiveError('Too few answers.'), 0],
] as const)(
  'a body that ends as %s has its logs collected before the heal, and its error thrown',
  async ([outcome, error, failures]) => {
    const { result, thrown, told, whenFailed } = await conducted((control) => {
      control.undoAtEnd?.(async () => {})
      throw error
    })
    expect(result.outcome).toBe(outcome)
    expect(thrown).toBe(error)
    expect([told(FAILED).length, whenFailed.mock.calls.length]).toEqual([failures, failures])
    const [collected, ...again] = told('collect.end')
    expect(again).toEqual([])
    expect(collected?.atMs).toBeLessThanOrEqual(told('heal.begin')[0]!.atMs)
  },
)

test('a last check that fails takes a pass back, and the logs are still collected', async () => {
  const error = new CheckFailedError('A neighbour is still down.')
  const { result, thrown, told } = await conducted(proves, { afterHeal: fails(error) })
  expect([result.outcome, told('collect.end').length]).toEqual(['fail', 1])
  expect(thrown).toBe(error)
})

test('a change that cannot be undone takes a pass back', async () => {
  const { result, thrown } = await conducted(async (control) => {
    // This run has no access to AWS.
    const undo = { kind: 'start-instances', instances: [] } as const
    await control.run.journal.change({ action: 'stop the nodes', undo }, async () => {})
    control.evidence(SEEN)
  })
  expect(result.outcome).toBe('unknown')
  expect(thrown).toBeInstanceOf(CleanupError)
})

test('a scenario without a check names its line, if that is known', async () => {
  const [known, unknown] = [await conducted(() => {}, { line: 12 }), await conducted(() => {})]
  expect(known.result.reason).toMatch(/single check\. It is declared at file\.scenario\.ts:12\.$/)
  expect(unknown.result.reason).toMatch(/single check\.$/)
  expect(known.thrown).toMatchObject({ name: 'InconclusiveError', message: known.result.reason })
})

test('only a check gets the line of its call', async () => {
  const { result } = await conducted((control) =>
    asCall('toBe() (file.scenario.ts:7)', () => {
      control.evidence(SEEN)
      control.evidence({ check: 'a remark', verdict: 'true', summary: '' })
    }),
  )
  expect(result.evidence.map(({ place }) => place)).toEqual(['file.scenario.ts:7', undefined])
})

test.for([
  ['pass', SEEN, SEEN, 1],
  ['unknown', SEEN, DOUBT, 2],
  ['unknown', DOUBT, WRONG, 1],
] as const)(
  'evidence after the result can only take a pass back: case %#',
  async ([outcome, own, late, count]) => {
    const controls: ScenarioControl[] = []
    const { latest } = await conducted((control) => {
      controls.push(control)
      control.evidence(own)
    })
    controls[0]!.evidence(late)
    expect(await latest()).toMatchObject({ outcome, evidence: { length: count } })
  },
)

test('a failure is told once, and again only with its trial', async () => {
  const zoneTest = trialWith({ survived: false, problems: ['Writes stopped.'] })
  const { told } = await conducted((control) => {
    control.evidence(WRONG)
    control.evidence({ ...WRONG, summary: 'It is still wrong.' })
    control.zoneTest(zoneTest)
  })
  expect(told(FAILED).map(({ text, data }) => [text, data])).toEqual([
    [WRONG.summary, undefined],
    ['Writes stopped.', { zoneTest }],
  ])
})

test.for<[string, Body, string]>([
  ['before it counts', (control) => [control.evidence(WRONG), control.spoil?.(GONE)], 'fail'],
  ['after it does not', (control) => [control.spoil?.(GONE), control.evidence(WRONG)], 'unknown'],
  [
    'after the fault was last seen does not',
    (control) => [control.evidence(WRONG), control.spoil?.(GONE, -1)],
    'unknown',
  ],
  ['is not needed', (control) => [control.evidence(SEEN), control.spoil?.(GONE)], 'unknown'],
])('if a fault ends behind its back, a failure %s', async ([when, body, outcome]) => {
  const { result, told } = await conducted(body)
  expect(result.outcome).toBe(outcome)
  expect(told(SPOILED).map(({ text }) => text)).toEqual(outcome === 'fail' ? [] : [GONE.message])
  expect(told(FAILED)).toHaveLength(/before it|last seen/.test(when) ? 1 : 0)
})

test('what a body tells after its time limit is not taken', async () => {
  const { result } = await conducted(async (control) => {
    control.evidence(SEEN)
    using deadline = new Deadline(0, () => new Error('It is too late.'))
    await once(deadline.signal, 'abort')
    deadline.run(() => {
      control.evidence(WRONG)
      control.zoneTest(trialWith({ survived: false }))
      control.missedReceipts?.([RECEIPT])
      control.spoil?.(GONE)
    })
  })
  const { outcome, zoneTest, missedReceipts } = result
  expect([outcome, zoneTest, missedReceipts]).toEqual(['pass', undefined, undefined])
})

test("a result has its trial and its missed receipts, and the numbers get the trial's load", async () => {
  const { load } = groupTrial().zoneTest!.trial
  const zoneTest = trialWith({ load: load! })
  const { result, told } = await conducted((control) => {
    const about = { subject: 'zone/a', data: { fault: 'drain-zone' } }
    const kinds = ['fault.planned', 'fault.injected', 'fault.heal.begin', 'fault.healed']
    for (const [at, kind] of [...kinds, ...kinds].entries())
      control.run.timeline.emit({ ...about, kind, faultId: at < kinds.length ? 'a' : 'b' })
    control.evidence(SEEN)
    control.zoneTest(zoneTest)
    control.missedReceipts?.([RECEIPT])
  })
  expect(result).toMatchObject({ zoneTest, missedReceipts: { lost: 1 }, numbers: [{ load }, {}] })
  expect(told(FAILED)).toEqual([])
})

test.for([
  [{}, 1],
  [{ eachZone: true }, 0],
] as const)(
  'a trial judges its own load: with %j, it is collected %i times',
  async ([options, times]) => {
    const collect = vi.fn<() => never>(() => {
      throw GONE
    })
    await conducted((control) => control.load?.(collect), { options })
    expect(collect).toHaveBeenCalledTimes(times)
  },
)

test('a result says so if its outage was only a freeze', async () => {
  const { result } = await conducted(async ({ run: { journal } }) => {
    const undo = { kind: 'thaw-nodes', namespace: '', pods: [], isFreeze: true } as const
    journal.undone((await journal.change({ action: 'freeze', undo }, async () => {})).id)
  })
  expect(result.evidence).toMatchObject([FREEZE_EVIDENCE])
})

test('a body learns when its last fault was seen to act', async () => {
  const times: (number | undefined)[] = []
  await conducted((control) => {
    const seen = control.fault?.('drain-zone')
    times.push(control.lastFaultMs?.())
    seen?.()
    times.push(control.lastFaultMs?.())
  })
  expect(times.map((ms = -1) => Math.sign(ms))).toEqual([0, 1])
})
