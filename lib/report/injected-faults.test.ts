import { expect, test } from 'vitest'
import type { TimelineEvent } from '../base/model/timeline.ts'
import { faultTable } from './fault-table.ts'
import { injectedFaults } from './injected-faults.ts'
import { faultsOf } from '../base/model/fault-events.ts'

function told(kind: string, data: Record<string, unknown>): TimelineEvent {
  return { kind, atMs: 0, source: 'scenario', subject: 'pod/db-0', data }
}

const storyOf = (events: TimelineEvent[]) => ({ faults: faultsOf(events), moments: [] })

test.each([
  ['orderly', [{ shutdown: 'orderly' }], 'The node shut down in order'],
  ['abrupt', [{ shutdown: 'abrupt' }], 'lost its power'],
  ['unannounced', [{ shutdown: 'unannounced' }], 'its kubelet did not end the pods'],
  ['unknown', [{}], 'is not known'],
  ['unknown', [], 'is not known'],
])('a shutdown is %s after the observations %j', (shutdown, observed, words) => {
  const events = [
    told('fault.injected', { fault: 'terminate-instance' }),
    ...observed.map((data) => told('fault.observed', { fault: 'terminate-instance', ...data })),
  ]
  const injected = injectedFaults(storyOf(events), () => undefined)
  expect(injected).toMatchObject([{ shutdown }])
  const { notes } = faultTable({ startedAtMs: 0, phases: [], zones: [], injected }, 0, [])
  expect(notes.join(' ')).toContain(words)
})

test('only a termination has a shutdown', () => {
  const [fault] = injectedFaults(
    storyOf([told('fault.injected', { fault: 'delete-pod' })]),
    () => undefined,
  )
  expect(fault).not.toHaveProperty('shutdown')
})
