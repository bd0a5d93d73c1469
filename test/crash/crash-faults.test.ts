import { expect, test } from 'vitest'
import { faultOf, OWN_UNDOS, SINGLE_FAULTS } from './crash-faults.ts'
import { UNDO_EXAMPLES } from './undo-examples.ts'

const callsOf = (faults: typeof SINGLE_FAULTS) =>
  faults.flatMap((name) => faultOf(name).calls.map(([, call]) => call))
const models = SINGLE_FAULTS.filter((name) => name in OWN_UNDOS)

test('some fault is crashed around each kind of undo that a fault has', () => {
  const ofFaults = Object.entries(UNDO_EXAMPLES).filter(
    ([, one]) => typeof one !== 'string' || one === 'alone',
  )
  expect(ofFaults.length).toBeGreaterThan(10)
  expect(Object.values(OWN_UNDOS).flat()).toEqual(
    expect.arrayContaining(ofFaults.map(([kind]) => kind)),
  )
})

test('only a reboot, which has no undo, makes a call that no fault is crashed around', () => {
  const others = callsOf(SINGLE_FAULTS).filter((call) => !callsOf(models).includes(call))
  expect(others).toEqual(['RebootInstances'])
})
