import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { amountOf, requestsOf } from './pod-requests.ts'

/** Random pods, and their requests by the scheduler of Kubernetes 1.36; see the lab test. */
const recorded: { requests: Record<string, number>; pod: Parameters<typeof requestsOf>[0] }[] =
  readFileSync(new URL('testing/pod-requests.ndjson', import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))

test('there are recorded pods', () => expect(recorded.length).toBeGreaterThanOrEqual(50))

test.for(recorded)('asks for what the scheduler counts: $requests', ({ pod, requests }) => {
  expect(Object.fromEntries(requestsOf(pod))).toEqual(requests)
})

test('counts thousandths of a processor, and whole bytes, rounded up', () => {
  expect([amountOf('cpu', '100m'), amountOf('cpu', '0.0001'), amountOf('cpu')]).toEqual([100, 1, 0])
  expect([amountOf('memory', '1Gi'), amountOf('memory', '1500m')]).toEqual([2 ** 30, 2])
})
