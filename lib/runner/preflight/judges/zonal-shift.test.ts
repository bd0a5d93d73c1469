import type { V1Node } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { DEFAULT_RULES } from '../../../base/model/safety-rules.ts'
import type { FaultName } from '../../../base/model/scenario.ts'
import { zonesOf } from '../../../cluster/targets/describe.ts'
import { node, pod } from '../testing/outage-facts.ts'
import { targetLike } from '../testing/target-like.ts'
import { judgeWholeCluster } from './zonal-shift.ts'

const IN_SCOPE = [node('a2'), node('b2')]

/** The pod of the namespace runs on a1, which is not in scope. */
function checks(fault: FaultName, namespace: string, others: readonly V1Node[] = []): string[] {
  const rules = { ...DEFAULT_RULES, maxBlastRadius: 2 }
  const facts = {
    target: targetLike({}),
    nodes: [node('a1'), ...IN_SCOPE, ...others],
    namespaces: [{ metadata: { name: namespace } }],
    pods: [pod(namespace)],
    volumes: [],
  }
  const request = { rules, faults: [fault], plannedMs: 0, eksName: undefined }
  return judgeWholeCluster(request, facts, zonesOf(IN_SCOPE), undefined).map(({ check }) => check)
}

test('a zonal shift is refused for production and for too many nodes outside the scope', () => {
  expect(checks('zonal-shift', 'shop')).toEqual([])
  expect(checks('zonal-shift', 'production')).toEqual(['production'])
  expect(checks('zonal-shift', 'shop', [node('a3')])).toEqual(['blast radius'])
  expect(checks('cordon-zone', 'production', [node('a3')])).toEqual([])
})
