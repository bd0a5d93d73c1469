import { expect, test } from 'vitest'
import { faultSummary } from './fault-summary.ts'
import { measuredFaults } from './measured-faults.ts'
import { downtimeLines } from './overview-service.ts'

const servedIn = (zone: string, badMs: number) => {
  const outage = { badMs, recovered: true, unsteadyMs: 0, failed: 1, slow: 0, errorRate: 0 }
  return { zone, outages: { writes: outage, reads: outage } }
}

test.for([
  ["only the application's clients", [], 7000],
  ['both kinds of clients', [servedIn('b', 3000)], 3000],
] as const)('a fault with %s has a downtime', ([, zones, badMs]) => {
  const application = [servedIn('a', 9000), servedIn('b', 7000)]
  const injected = [{ name: 'delete-pod', zones: ['a'] }]
  const result = { faults: ['delete-pod'], numbers: [{ phases: [], zones, application, injected }] }
  expect(faultSummary([Object.create(result)])).toMatchObject([
    { hadClients: true, writeDowntime: { badMs } },
  ])
})

test('zones that were down at different times have the downtime that the goal counts', () => {
  const fault = {
    phases: [],
    zones: [servedIn('b', 18_000), servedIn('c', 17_000)],
    application: [servedIn('b', 20_000), servedIn('c', 20_000)],
    judgedDowntime: {
      clients: { writes: { badMs: 27_000, recovered: true } },
      application: { reads: { badMs: 31_000, recovered: false } },
    },
  }
  const result = Object.create({ faults: ['zone-outage'], numbers: [fault] })
  expect(faultSummary([result])).toMatchObject([{ longestStop: { badMs: 27_000 } }])
  expect(downtimeLines(measuredFaults(result))[0]?.text).toBe(
    'Writes were down for 27 s, and reads were down for 18 s. In the application, writes were down for 20 s, and reads were down for at least 31 s.',
  )
})
