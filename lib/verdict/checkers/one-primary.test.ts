import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { checkOnePrimary } from './one-primary.ts'

const exact = { clockUncertaintyNs: 0 }

/** Inserts that were acknowledged, each by a server after 1 ms: `a@5` was sent at 5 ms to `a`. */
function inserts(text: string): OperationRecord[] {
  return text.split(' ').map((word, index) => {
    const [coordinator = '', atMs = ''] = word.split('@')
    const sentNs = Number(atMs) * 1e6
    const when = { dueNs: sentNs, sentNs, doneNs: sentNs + 1e6 }
    const client = { process: 'client', zone: 'a' }
    return { ...client, ...when, index, kind: 'insert', key: 'set', outcome: 'ok', coordinator }
  })
}

test.each([
  ['a@1 a@2 b@10 b@11', 'true'],
  ['a@1 b@10 c@20', 'true'],
  // Sent before b's first acknowledgement.
  ['a@1 b@10 a@10 b@12', 'true'],
  ['a@1 b@10 a@12 b@13', 'false'],
  // The first primary takes over again, or only believes so.
  ['a@1 b@10000 b@20000 a@20500 a@21000', 'true'],
  ['a@1 b@10000 b@20000 a@20500 b@21000', 'false'],
  ['a@1 b@10000 a@20000 b@30000 a@30100', 'false'],
  ['a@1 a@2', 'unknown'],
])('%s: %s', (text, verdict) => {
  expect(checkOnePrimary(inserts(text), exact).verdict).toBe(verdict)
})

test('says for how long there were two', () => {
  const { summary } = checkOnePrimary(inserts('a@1 b@10 a@12 a@2011 b@3000'), exact)
  expect(summary).toBe(
    'Two servers took writes at the same time: a acknowledged 2 writes that were sent after b had ' +
      'taken over, the last one 2.000 s later.',
  )
})

test('clocks that may differ raise no alarm', () => {
  const { verdict } = checkOnePrimary(inserts('a@1 b@10 a@12 b@13'), { clockUncertaintyNs: 1e6 })
  expect(verdict).toBe('true')
})

test('a read by the old primary is no write', () => {
  const [read] = inserts('a@50')
  const history = [
    ...inserts('a@1 b@10'),
    ...(read ? [{ ...read, kind: 'read-set' as const }] : []),
  ]
  expect(checkOnePrimary(history, exact).verdict).toBe('true')
})

test('only an acknowledged write with the name of its server shows a primary', () => {
  const refused = { ...inserts('a@50')[0]!, outcome: 'fail' } as const
  const { coordinator: _server, ...unnamed } = inserts('a@60')[0]!
  const { terms } = checkOnePrimary([...inserts('a@1 b@10'), refused, unnamed], exact).evidence
  expect(terms).toMatchObject([
    { server: 'a', writes: 1 },
    { server: 'b', writes: 1 },
  ])
})
