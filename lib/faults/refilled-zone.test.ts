import type { V1Node } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { whyRefilled } from './refilled-zone.ts'

const node = (zone: string, pool: string, madeMs: number, status = 'True'): V1Node => ({
  metadata: {
    creationTimestamp: new Date(madeMs),
    labels: { 'topology.kubernetes.io/zone': zone, 'karpenter.sh/nodepool': pool },
  },
  status: { conditions: [{ type: 'Ready', status, lastTransitionTime: new Date(100) }] },
})
const lost = node('a', 'db', 0, 'Unknown')

test.for([
  ['a new node of the pool', true, node('a', 'db', 200)],
  ['one in another zone', false, node('b', 'db', 200)],
  ['one of another pool', false, node('a', 'web', 200)],
  ['one from before the fault', false, node('a', 'db', 50)],
  ['one that is not Ready', false, node('a', 'db', 200, 'False')],
] as const)('%s brings the zone back: %s', ([, isBack, other]) => {
  expect(whyRefilled([lost, other], [lost]) !== undefined).toBe(isBack)
})
