import { describe, expect, it } from 'vitest'
import { downtimeOf } from '../base/model/fault-numbers.ts'
import { NO_RECORD } from '../base/model/operation.ts'
import { faultTable } from './fault-table.ts'
import { type ServedOperation, zoneService } from './zone-service.ts'

const WINDOW = { fromMs: 10_000, steadyMs: 40_000, untilMs: 60_000 }

/** One operation each second, due from `fromS` to before `toS`, each done after `tookMs`. */
function load(
  fromS: number,
  toS: number,
  outcome: ServedOperation['outcome'] = 'ok',
  tookMs = 20,
): ServedOperation[] {
  return Array.from({ length: toS - fromS }, (_, i) => {
    const dueMs = (fromS + i) * 1000
    return { dueMs, doneMs: dueMs + tookMs, outcome }
  })
}

const serve = (operations: readonly ServedOperation[], window = WINDOW) =>
  zoneService({ zone: 'a', operations, clockUncertaintyMs: 2 }, window)

describe('the service of a zone', () => {
  it.for([
    ['ok', true],
    ['fail', false],
  ] as const)('ends steadily after some slow answers that were %s: %s', ([outcome, recovered]) => {
    const slow = [30, 36, 42, 48].flatMap((second) => load(second, second + 1, outcome, 1500))
    const prompt = load(0, 60).filter((one) => !slow.some(({ dueMs }) => dueMs === one.dueMs))
    expect(downtimeOf([serve([...prompt, ...slow])], 'writes')).toMatchObject({ recovered })
  })

  it('has the downtime that comes after the pods are back, until the load ends', () => {
    const lastReads = load(56, 59, 'fail').map((one) => ({ ...one, kind: 'read-set' as const }))
    const { outages } = serve([
      ...load(0, 42),
      ...load(42, 48, 'fail'),
      ...load(48, 55),
      ...lastReads,
    ])
    expect(outages).toMatchObject({ writes: { badMs: 6000, recovered: true }, reads: { badMs: 0 } })
  })

  it('has no bad second for operations that were due before the fault, as for the judge', () => {
    const running = [9700, 9800, 9900].map((dueMs): ServedOperation => ({
      dueMs,
      doneMs: 12_000,
      outcome: 'info',
    }))
    const { outages } = serve([
      ...load(0, 11),
      ...running,
      ...load(11, 39, 'fail'),
      ...load(39, 60),
    ])
    expect(outages?.writes.badMs).toBe(28_000)
  })

  it('was never out where nothing failed, however long something took', () => {
    expect(serve([...load(0, 20), ...load(20, 21, 'ok', 7000), ...load(27, 60)])).toEqual({
      zone: 'a',
      due: 24,
      ok: 24,
      fail: 0,
      info: 0,
      longestGapMs: 7000,
      rtoMs: 0,
      outages: expect.objectContaining({ writes: expect.objectContaining({ slow: 1 }) }),
      p99Ms: 7000,
      clockUncertaintyMs: 2,
    })
  })

  it('has the latency before the fault without that of the first seconds', () => {
    const operations = [...load(0, 5, 'ok', 700), ...load(5, 60)]
    expect(serve(operations, { ...WINDOW, fromMs: 20_000 }).p99BeforeMs).toBe(20)
  })

  it('has no recovery time where nobody asked after the injection', () => {
    const seen = serve(load(0, 9))
    expect(seen).toMatchObject({ due: 0, ok: 0, longestGapMs: 0 })
    expect(seen.rtoMs).toBeUndefined()
  })

  it('is back with the first acknowledgement after the outage, counted from the first that waited', () => {
    const seen = serve([...load(0, 12), ...load(12, 30, 'fail', 5), ...load(30, 60)])
    expect(seen).toMatchObject({ due: 30, ok: 12, fail: 18, info: 0 })
    expect(seen).toMatchObject({
      firstFailureMs: 2000,
      rtoMs: 18_020,
      servedAgainMs: 20_020,
      longestGapMs: 18_020,
    })
  })

  it('takes failures among successes for one outage, until none follows for 5 s', () => {
    const mixed = load(12, 30).map((one, i) =>
      i % 3 === 0 ? { ...one, doneMs: one.dueMs + 6000, outcome: 'info' as const } : one,
    )
    // The last failed operation was due at 27 s.
    const seen = serve([...load(0, 12), ...mixed, ...load(30, 60)])
    expect(seen).toMatchObject({ info: 6, firstFailureMs: 2000, rtoMs: 16_020, longestGapMs: 1020 })
    expect(seen).toMatchObject({ servedAgainMs: 18_020 })
  })

  it('takes the longest outage, not a failure on its own after it', () => {
    const stray = load(36, 37, 'fail', 5)
    const seen = (strayS: number) =>
      serve([
        ...load(0, 12),
        ...load(12, 30, 'info', 0),
        ...load(30, strayS),
        ...stray.map((one) => ({ ...one, dueMs: strayS * 1000, doneMs: strayS * 1000 + 5 })),
        ...load(strayS + 1, 60),
      ])
    expect(seen(36)).toMatchObject({ fail: 1, info: 18, rtoMs: 18_020 })
    expect(seen(33)).toMatchObject({ fail: 1, info: 18, rtoMs: 22_020 })
  })

  it('is not back where nothing was acknowledged any more', () => {
    const seen = serve([...load(0, 12), ...load(12, 50, 'info', 0)])
    expect(seen).not.toHaveProperty('rtoMs')
    // The gap ends when the last operation was due: after that, no client asked.
    expect(seen).toMatchObject({ longestGapMs: 37_000, firstFailureMs: 2000 })
  })

  it('counts what was under way at the injection and failed as a failure, not as due', () => {
    const seen = serve([...load(0, 9), ...load(9, 10, 'info', 5000), ...load(15, 60)])
    expect(seen).toMatchObject({ due: 25, ok: 25, info: 0, firstFailureMs: 0, rtoMs: 5020 })
    const done = serve([...load(0, 9), ...load(9, 10, 'info', 500), ...load(10, 60)])
    expect(done).not.toHaveProperty('firstFailureMs')
  })

  it('is not served again by what was asked before', () => {
    const hit = { dueMs: 9500, doneMs: 12_000, outcome: 'info' as const }
    const answered = { dueMs: 9800, doneMs: 10_100, outcome: 'ok' as const }
    expect(serve([...load(0, 9), hit, answered])).not.toHaveProperty('rtoMs')
  })

  it('begins to fail with its first outage, though another is the longest', () => {
    const seen = serve([
      ...load(0, 13),
      ...load(13, 14, 'fail'),
      ...load(14, 25),
      ...load(25, 30, 'fail'),
      ...load(30, 60),
    ])
    expect(seen).toMatchObject({ firstFailureMs: 3000, rtoMs: 5020, servedAgainMs: 20_020 })
  })

  it('leaves out what failed after steady state, but may be served again after it', () => {
    expect(serve([...load(0, 45), ...load(45, 50, 'fail'), ...load(50, 60)])).toMatchObject({
      due: 30,
      ok: 30,
      rtoMs: 0,
    })
    expect(serve([...load(0, 12), ...load(12, 42, 'fail'), ...load(42, 60)])).toMatchObject({
      fail: 28,
      rtoMs: 30_020,
      servedAgainMs: 32_020,
    })
    const cut = { ...WINDOW, untilMs: 41_000 }
    expect(
      serve([...load(0, 12), ...load(12, 42, 'fail'), ...load(42, 60)], cut),
    ).not.toHaveProperty('rtoMs')
  })

  it('takes no pause of the load for a gap', () => {
    expect(serve([...load(0, 15), ...load(30, 60)])).toMatchObject({ longestGapMs: 20, due: 15 })
  })

  it('of nothing says nothing', () => {
    expect(serve([])).toEqual({
      zone: 'a',
      due: 0,
      ok: 0,
      fail: 0,
      info: 0,
      longestGapMs: 0,
      clockUncertaintyMs: 2,
    })
  })
})

describe('a client that left no record', () => {
  const dead = (fromS: number, toS: number): ServedOperation[] =>
    load(fromS, toS, 'info', 0).map((one) => ({ ...one, error: NO_RECORD }))
  const row = (operations: readonly ServedOperation[]) =>
    faultTable({ startedAtMs: 0, phases: [], zones: [serve(operations)] }, 0, []).rows[0]?.slice(
      2,
      4,
    )

  it.for<[string, string[], ServedOperation[]]>([
    ['dies with its node', ['not measured', 'not measured'], [...load(0, 12), ...dead(12, 60)]],
    [
      'is away for a while',
      ['not measured', 'not measured'],
      [...load(0, 12), ...dead(12, 30), ...load(30, 60)],
    ],
    [
      'is refused, and then dies',
      ['at most 73 %', 'at least 8.0 s'],
      [...load(0, 12), ...load(12, 20, 'fail'), ...dead(20, 60)],
    ],
    ['lives, but is cut off', ['6 %', 'at least 47 s'], [...load(0, 12), ...load(12, 60, 'info')]],
    ['dies after all is back', ['100 %', 'none'], [...load(0, 50), ...dead(50, 60)]],
  ])('%s: %j', ([, cells, operations]) => {
    expect(row(operations)).toEqual(cells)
  })

  it('keeps the released figures, which count its operations as unanswered', () => {
    const seen = serve([...load(0, 12), ...dead(12, 30), ...load(30, 60)])
    expect(seen).toMatchObject({ info: 18, rtoMs: 18_020, outages: { writes: { badMs: 18_000 } } })
    expect(seen).toMatchObject({ unrecorded: 18, proven: { outages: { writes: { badMs: 0 } } } })
  })

  it("hides no other client's downtime, and is not taken for a served one", () => {
    const gone = serve([...load(0, 12), ...dead(12, 60)])
    const down = serve([...load(0, 12), ...load(12, 20, 'fail'), ...load(20, 60)])
    expect(downtimeOf([gone, down], 'writes')).toEqual({ badMs: 8000, recovered: false })
    expect(downtimeOf([gone, serve(load(0, 60))], 'writes')).toBeUndefined()
  })
})
