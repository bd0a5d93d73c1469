import type { V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { standIn } from '../../../../test/matchers/made-up-cluster.ts'
import { PodAccess } from '../pods/pod-access.ts'
import { watchProbes } from './custom-fault.ts'
import { planCode } from './run-code.ts'
import { withOwnChanges } from './with-own-changes.ts'

test('a proof that lacks its target blames neither the database nor zonefall', async () => {
  const context = { deploymentToAlter: async () => ({}) }
  const code = { inject() {}, proof: (pod: { ready: boolean }) => pod.ready, heal() {} }
  const { proof } = await planCode(standIn(context), 'sicken', standIn(code), undefined)
  await expect(proof()).rejects.toMatchObject({
    name: 'InconclusiveError',
    message: expect.stringContaining('proof() of the fault sicken failed'),
    hint: expect.stringContaining('{ target }'),
  })
})

function podOf(name: string, restartCount: number): V1Pod {
  return {
    metadata: { name, uid: name },
    spec: { containers: [{ name: 'db', livenessProbe: {} }] },
    status: {
      containerStatuses: [{ name: 'db', image: '', imageID: '', ready: true, restartCount }],
    },
  }
}

const ENDED = 'The proof of sicken was false before the heal.'

test.for([
  ['its liveness probe has restarted the target', 'db-0', 'Killing', undefined],
  ['the target has crashed', 'db-0', 'BackOff', ENDED],
  ['a probe has restarted another server', 'db-1', 'Killing', ENDED],
] as const)('whether a fault has lasted if %s', async ([, restarted, reason, wanted]) => {
  let restarts = 0
  const pods = async (): Promise<V1Pod[]> =>
    ['db-0', 'db-1'].map((name) => podOf(name, name === restarted ? restarts : 0))
  const involvedObject = { uid: restarted, fieldPath: 'spec.containers{db}' }
  const items = [{ reason, involvedObject, metadata: {}, lastTimestamp: new Date() }]
  const context = {
    deployment: async () => ({ workload: { namespace: 'shop' }, pods }),
    run: { cluster: { core: { listNamespacedEvent: async () => ({ items }) } } },
  }
  const target: PodAccess = Reflect.construct(PodAccess, [undefined, { pod: 'db-0' }, 'db'])
  const hasProbeActed = await watchProbes(standIn(context), target)
  const fault = withOwnChanges(
    standIn({ name: 'sicken' }),
    [],
    { proof: () => false },
    hasProbeActed,
  )
  restarts = 1
  expect(await fault.proveAgain!(standIn({}), standIn({}), standIn({}))).toBe(wanted)
})
