import { expect, test } from 'vitest'
import type { ClientsDatabase } from '../clients/install-clients.ts'
import { podToPin } from './cut-off-client.ts'

const database = (isProxied: boolean): ClientsDatabase => ({
  access: { system: 'x', port: 1, deadlineMs: 1, application: { readPort: 1, isProxied } },
  latestShare: 0,
})

test.each([
  ['zone-partition', true, 'db-1', 'db-1'],
  ['zone-partition', true, 'db-2', undefined],
  ['zone-partition', false, undefined, 'db-0'],
  ['zone-outage', true, 'db-1', undefined],
] as const)('%s, one writer: %s, primary %s: pins %s', (fault, hasOneWriter, primary, pod) => {
  const inZone = { pods: ['db-0', 'db-1'], primary }
  expect(podToPin({ fault, hasOneWriter }, database(true), inZone)).toBe(pod)
})
