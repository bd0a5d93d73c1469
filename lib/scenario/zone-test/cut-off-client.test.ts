import { expect, test } from 'vitest'
import type { OperationRecord } from '../../model/operation.ts'
import type { ClientsDatabase } from '../clients/clients.ts'
import { pinnedWriterDoubts, podToPin } from './cut-off-client.ts'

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

function pinned(second: number, error?: string): OperationRecord {
  const [dueNs, sentNs, doneNs] = [second * 1e9, second * 1e9, second * 1e9]
  const write = { index: second, kind: 'insert', key: 's', process: 'p', zone: 'a' } as const
  const answer =
    error === undefined ? { outcome: 'ok' as const } : { outcome: 'fail' as const, error }
  return { ...write, dueNs, sentNs, doneNs, ...answer, pinned: true }
}

test.each<[string, boolean, OperationRecord[], string[]]>([
  ['was served, and failed only afterwards', true, [pinned(19), pinned(21, 'x')], []],
  ['was refused', false, [pinned(19, '28P01')], ['db-0 before the partition (28P01)']],
  ['was served only at first', true, [pinned(1), pinned(19, 'x'), pinned(21)], ['(x)']],
  ['sent nothing past the proxy', true, [], ['db-0 before the partition, so']],
])('the doubts if the pinned writer %s', (_, isProxied, records, doubts) => {
  expect(pinnedWriterDoubts('db-0', database(isProxied), records, 20e9)).toEqual(
    doubts.map((text) => expect.stringContaining(text)),
  )
})
