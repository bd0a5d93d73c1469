import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { pinnedWriterDoubts } from './pinned-writer.ts'

function pinned(second: number, error?: string): OperationRecord {
  const [dueNs, sentNs, doneNs] = [second * 1e9, second * 1e9, second * 1e9]
  const write = { index: second, kind: 'insert', key: 's', process: 'p', zone: 'a' } as const
  const answer =
    error === undefined ? { outcome: 'ok' as const } : { outcome: 'fail' as const, error }
  return { ...write, dueNs, sentNs, doneNs, ...answer, pinned: true }
}

const { pinned: _pinned, ...ordinary } = pinned(19)

test.each<[string, boolean, OperationRecord[], string[]]>([
  ['was served, and failed only afterwards', true, [pinned(19), pinned(21, 'x')], []],
  ['was refused', false, [pinned(19, '28P01')], ['db-0 before the partition (28P01)']],
  ['was served only at first', true, [pinned(1), pinned(19, 'x'), pinned(21)], ['(x)']],
  ['sent nothing past the proxy', true, [ordinary], ['db-0 before the partition, so']],
  ['was not needed without a proxy', false, [ordinary], []],
])('the doubts if the pinned writer %s', (_, isProxied, records, doubts) => {
  expect(pinnedWriterDoubts({ pod: 'db-0', isProxied }, records, 20e9)).toEqual(
    doubts.map((text) => ({ kind: 'no-pinned-writer', text: expect.stringContaining(text) })),
  )
})
