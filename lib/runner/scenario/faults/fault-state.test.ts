import { expect, test } from 'vitest'
import { type SeenFault, stillActs } from './fault-state.ts'

const pod = (name: string, status: string) => ({
  metadata: { name },
  status: { conditions: [{ type: 'Ready', status }] },
})

test('a deletion explains a silence only until its own pod is Ready again', () => {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only these fields are read
  const deletion = { needsHeal: false, active: { plan: { subject: 'pod/db-1' } } } as SeenFault
  expect(stillActs(deletion, [pod('db-0', 'True'), pod('db-1', 'False')])).toBe(true)
  expect(stillActs(deletion, [pod('db-1', 'True')])).toBe(false)
})
