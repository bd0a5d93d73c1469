import type { FaultNumbers } from '../../base/model/fault-numbers.ts'
import type { Headroom, Step } from '../../base/model/headroom.ts'
import { faultNumbers } from '../fault-numbers.ts'
import { MARKUP, redResult, redSummary, redTimeline } from './red-night.ts'

/** A made-up search for headroom, during the outage of the red night. */

const step = (ratePerSecond: number, p99Ms: number, verdict: Step['verdict'] = 'true'): Step => ({
  ratePerSecond,
  verdict,
  servedPerSecond: ratePerSecond,
  medianMs: p99Ms / 5,
  p99Ms,
  servers: [],
})

export const sampleHeadroom: Headroom = {
  lostZones: ['us-east-1a'],
  statedRate: 300,
  carriedPerSecond: 410,
  brokeAtPerSecond: 450,
  why: 'orders-1 reached its CPU limit.',
  steps: [
    step(300, 18),
    { ratePerSecond: 600, verdict: 'false', why: MARKUP, servedPerSecond: 380, servers: [] },
    step(450, 1900, 'false'),
    step(370, 35),
    { ...step(410, 90), isConfirmation: true },
  ],
}

/** The clients fail from 10 s on, get slow answers from 14 s to 18 s, and search from 22 s to 38 s. */
export function searchedFault(): FaultNumbers {
  const { zones } = redSummary.target
  const operations = Array.from({ length: 600 }, (_, at) => ({
    dueMs: at * 100,
    doneMs: at * 100 + (at >= 140 && at < 180 ? 1500 : 5),
    outcome: at >= 100 && at < 140 ? ('fail' as const) : ('ok' as const),
  })).filter(({ dueMs }) => dueMs < 22_000 || dueMs >= 38_000)
  const searches = [{ fromNs: 21e9, untilNs: 37e9 }]
  const [fault] = faultNumbers(
    redTimeline,
    { scenario: redResult.id, startedAtMs: 0, endedAtMs: 60_000, zones },
    {
      zones: zones.map(({ name }) => ({ zone: name, clockUncertaintyMs: 1, operations })),
      load: { startsAtMs: 1000, facts: { background: [], busy: [], searches } },
    },
  )
  if (!fault) throw new Error('The red night has no fault.')
  const load = { zones: ['us-east-1b', 'us-east-1c'], forZones: ['us-east-1a'] }
  return {
    ...fault,
    load: { ...load, offeredPerSecond: 300, servedPerSecond: 300, headroom: sampleHeadroom },
  }
}
