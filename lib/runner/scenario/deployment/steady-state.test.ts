import { expect, test } from 'vitest'
import { nodeProblems } from './steady-state.ts'

test('a cordon since the start of the run counts, except on nodes of others', () => {
  const key = 'eks.amazonaws.com/nodegroup'
  const cordoned = ['chaos', 'web'].map((group) => ({
    metadata: { name: `node-${group}`, labels: { [key]: group } },
    spec: { unschedulable: true },
  }))
  const label = { key, values: ['chaos'] }
  const scope = { nodeGroups: ['chaos'], maxBlastRadius: 10, label }
  const problems = ['Node node-chaos is cordoned.']
  expect(nodeProblems(cordoned, { before: {}, target: { scope } })).toEqual(problems)
  expect(nodeProblems(cordoned, { before: {}, target: {} })).toHaveLength(2)
})
