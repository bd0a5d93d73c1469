import { expect, test } from 'vitest'
import { checkService } from './service.ts'
import { load, PHASES, SECOND, timedOut } from './testing/steady-load.ts'

test.for([
  ['was running when the fault began', 9.5, 15, 'true'],
  ['had failed by then', 9.5, 9.9, 'false'],
  ['was slow by then', 8.5, 15, 'false'],
] as const)('service before a fault, with an operation that %s', ([, due, done, verdict]) => {
  const history = load('a', (at) =>
    at === due ? { ...timedOut, doneNs: done * SECOND } : undefined,
  )
  const claim = { zones: ['a'], phase: 'before', minRatio: 0.99, of: 'writes' } as const
  expect(checkService(history, claim, { clockUncertaintyNs: 0, phases: PHASES }).verdict).toBe(
    verdict,
  )
})
