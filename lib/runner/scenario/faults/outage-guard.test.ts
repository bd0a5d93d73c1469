import type { V1PersistentVolume } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { UnmetNeedError } from '../../../base/model/errors.ts'
import { faultNamed } from '../../../faults/index.ts'
import { outageFacts } from '../../preflight/testing/outage-facts.ts'
import type { ScenarioContext } from '../context.ts'
import { OutageGuard } from './outage-guard.ts'

test('a local volume that appears after the preflight skips the termination of its node only', async () => {
  const { nodes, target } = outageFacts({})
  const volumes: V1PersistentVolume[] = []
  const data: Record<string, string> = {}
  const core = {
    listNode: async () => ({ items: nodes }),
    listPodForAllNamespaces: async () => ({ items: [] }),
    listPersistentVolume: async () => ({ items: volumes }),
    readNamespacedConfigMap: async () => ({ data }),
  }
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the guard uses only these parts
  const context = {
    run: {
      id: 'r1',
      cluster: { core, objects: { list: async () => ({ items: [] }) } },
      target,
      options: {},
    },
    faultContext: {},
    faultState: { takenZones: [] },
  } as unknown as ScenarioContext
  const terminate = (node: string): Promise<void> =>
    new OutageGuard(context).clear(
      faultNamed('terminate-instance'),
      {
        subject: node,
        text: '',
        touches: [`node/${node}`],
      },
      context.run.cluster,
    )
  await terminate('a1')

  const matchFields = [{ key: 'metadata.name', operator: 'In', values: ['a1'] }]
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchFields }] } }
  volumes.push({ metadata: { name: 'late' }, spec: { hostPath: { path: '/x' }, nodeAffinity } })
  await expect(terminate('a1')).rejects.toThrow(UnmetNeedError)
  await expect(terminate('a1')).rejects.toThrow('the volume late could be lost')
  await terminate('b1')

  data['eraseDisksOf'] = '*'
  await terminate('a1')
})
