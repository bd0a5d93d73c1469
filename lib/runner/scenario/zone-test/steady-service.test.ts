import { expect, test } from 'vitest'
import { NO_LOAD_FACTS } from '../../../base/model/rate.ts'
import {
  FAILED,
  seconds,
  type Stretch,
  UNRECORDED,
  writesIn,
} from '../../../verdict/testing/small-load.ts'
import { TrialHistory } from '../../../verdict/trial/trial-history.ts'
import { isAnswered, isOverLimit, isSteady, serviceSoFar } from './steady-service.ts'

const WINDOW = { ...seconds(0, 30), steadyNs: 5e9 }

function serviceWith(ofWrites: Stretch[], ofReads: Stretch[] = [], facts = NO_LOAD_FACTS) {
  const reads = writesIn('a', 30, ...ofReads).map((one) => ({ ...one, kind: 'read' as const }))
  const history = new TrialHistory([...writesIn('a', 30, ...ofWrites), ...reads], false, false)
  return serviceSoFar({ history, facts }, ['a'], WINDOW, undefined)
}

test.for<[string, Stretch[], Stretch[], [steady: boolean, forReads: boolean, answered: boolean]]>([
  ['an outage that is over', [[5, 10, FAILED]], [], [true, true, true]],
  ['writes that still fail', [[20, 30, FAILED]], [], [false, true, false]],
  ['reads that still fail', [], [[20, 30, FAILED]], [false, false, false]],
  ['last writes that have no record yet', [[28, 30, UNRECORDED]], [], [false, false, true]],
  ['only such writes at the end', [[20, 30, UNRECORDED]], [], [false, false, false]],
])('what a wait makes of %s', ([, ofWrites, ofReads, expected]) => {
  const service = serviceWith(ofWrites, ofReads)
  expect([
    isSteady(service, WINDOW),
    isSteady(service, WINDOW, true),
    isAnswered(service, WINDOW),
  ]).toEqual(expected)
})

test.for([
  [8000, false, false],
  [7000, false, true],
  [7000, true, false],
  [3000, true, true],
] as const)(
  '8 s of downtime end a fault with a limit of %i ms, with a busy machine: %s, %s',
  ([limitMs, isBusy, isOver]) => {
    const busy = isBusy ? [{ of: 'host' as const, ...WINDOW }] : []
    expect(isOverLimit(serviceWith([[5, 13, FAILED]], [], { background: [], busy }), limitMs)).toBe(
      isOver,
    )
  },
)
