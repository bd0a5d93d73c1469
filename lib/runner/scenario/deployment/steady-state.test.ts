import { expect, test } from 'vitest'
import { nodeProblems } from './steady-state.ts'

const MARK = { 'zonefall.io/cordoned-by': 'a run' }
const PODS = [{ spec: { nodeName: 'of-database', containers: [] } }]

test.for([
  ['spare', {}, true, 'schedulable', false],
  ['spare', {}, false, 'cordoned', false],
  ['spare', MARK, true, 'schedulable', true],
  ['of-database', {}, true, 'schedulable', true],
  ['of-database', {}, true, 'cordoned', false],
  ['of-database', {}, false, 'cordoned', false],
] as const)(
  'node %s with %j, cordoned: %s, at first %s, is a problem: %s',
  ([name, annotations, unschedulable, atFirst, isProblem]) => {
    const node = { metadata: { name, annotations }, spec: { unschedulable } }
    expect(nodeProblems([node], PODS, { before: { Node: { [name]: atFirst } } })).toEqual(
      isProblem ? [`Node ${name} is cordoned.`] : undefined,
    )
  },
)
