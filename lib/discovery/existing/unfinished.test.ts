import { expect, test } from 'vitest'
import { Surroundings } from '../topology/surroundings.ts'
import { nodes, workload } from '../survey/testing/objects.ts'
import { viewOfObjects } from '../topology/view-of-objects.ts'
import { unfinishedWork } from './unfinished.ts'

test.for([
  ['a1 b1?', {}, 'not ready: db-1'],
  ['a1 b1', { spec: { instances: 3 } }, '2 of 3 servers exist'],
  ['a1 b1', { status: { state: 'initializing' } }, 'its status has state initializing'],
  ['a1 b1', { status: { cluster: { status: 'PENDING' } } }, 'its status has status PENDING'],
  [
    'a1 b1',
    { status: { conditions: [{ type: 'Ready', status: 'False' }] } },
    'its status is not ready',
  ],
  ['a1 b1', { spec: { size: 2 }, status: { state: 'ready' } }, undefined],
] as const)('pods on %s and the object %j: %s', ([on, object, work]) => {
  const objects = [...nodes(), ...workload('db', 'postgres', on, { kind: 'Database' })]
  const { view } = viewOfObjects(objects.map((one) => ({ object: one, origin: 'test' })))
  expect(unfinishedWork(object, new Surroundings(view), 'shop')).toBe(work)
})
