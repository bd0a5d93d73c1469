import { expect, test } from 'vitest'
import { type Layout, movedPodCauses } from './moved-pods.ts'

const risk = { id: 'no-zone-spread', severity: 'low', reason: 'Loose.', fix: 'Spread.' } as const
/** `s-1@a` is a pod of the workload `s` on node `a`. A name without a dash has no owner. */
const layout = (pods: string, risks: Layout['risks'] = [risk]): Layout => ({
  risks,
  pods: pods.split(' ').map((pod) => {
    const [name = '', nodeName = ''] = pod.split('@')
    const owner = { apiVersion: '', kind: '', name: '', uid: name.slice(0, 1), controller: true }
    const ownerReferences = name.includes('-') ? [owner] : []
    return { metadata: { name, ownerReferences }, spec: { nodeName, containers: [] } }
  }),
})
const ZONE = { zone: 'zone-a', nodes: ['a'] }

test('a pod that has joined another of its workload is the cause, with the fix of the spread', () => {
  expect(
    movedPodCauses(ZONE, { first: layout('s-1@a s-2@b s-3@c'), now: layout('s-1@a s-4@a s-3@c') }),
  ).toEqual([
    { id: risk.id, reason: expect.stringContaining('started s-4 in zone-a,'), fix: 'Spread.' },
  ])
})

test.for([
  ['nothing moved', 's-1@a s-2@a', 's-1@a s-2@a'],
  ['a pod was replaced in its zone', 's-1@a s-2@a', 's-1@a s-3@a'],
  ['a pod is alone in its new zone', 's-1@b t-1@a', 's-2@a t-1@a'],
  ['pods met in another zone', 's-1@b s-2@c', 's-1@b s-3@b'],
  ['the pods have no owner', 'x@a', 'x@a y@a'],
] as const)('there is no such cause if %s', ([, first, now]) => {
  expect(movedPodCauses(ZONE, { first: layout(first), now: layout(now) })).toEqual([])
})

test('there is no such cause if a rule spreads the database', () => {
  expect(movedPodCauses(ZONE, { first: layout('s-1@a', []), now: layout('s-1@a s-2@a') })).toEqual(
    [],
  )
})
