import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import type { TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import { provisionAndReclaimLate } from '../../../cluster/kube/testing/late-provisioner.ts'
import { BUDGETS } from '../../../base/std/budgets.ts'
import type { ScenarioContext } from '../context.ts'
import type { PodHandle } from '../pods/pod-handle.ts'
import { discardVolume } from './discard-volume.ts'
import { VolumeSet } from './volume-set.ts'
import { VolumesExpectations } from './volumes-expectations.ts'

let api: TestApiServer
beforeAll(async () => {
  api = await borrowApiServer()
})
afterAll(() => api[Symbol.asyncDispose]())

const namespace = 'default'
const volumes = [{ claim: 'data-db-0', volume: 'slow' }]

const waits = {
  toBeGone: (context: ScenarioContext) =>
    new VolumesExpectations(new VolumeSet(context, namespace, volumes)).toBeGone(),
  discardVolume: (context: ScenarioContext) =>
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- A whole one needs a lab.
    discardVolume({
      context,
      deployment: { workload: { namespace }, requireOwned: () => undefined },
      name: 'db-0',
      placement: { uid: 'gone', volumes },
    } as unknown as PodHandle),
}

test.for(Object.entries(waits))(
  '%s waits longer for a volume than for a claim',
  async ([, wait]) => {
    const { cluster } = api
    const { claimsGone } = BUDGETS
    onTestFinished(() => void Object.assign(BUDGETS, { claimsGone }))
    Object.assign(BUDGETS, { claimsGone: 200 })
    const timeline = { span: (_kind: string, _what: object, work: () => unknown) => work() }
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- A whole one needs a lab.
    const context = {
      run: { cluster, target: {}, timeline },
      control: { evidence: () => undefined },
      faultState: { caused: [] },
      closeConnections: () => undefined,
      faultContext: { cluster, log: { change: (_what: object, call: () => unknown) => call() } },
    } as unknown as ScenarioContext

    const name = 'slow'
    await provisionAndReclaimLate(cluster, name, { namespace, name: 'data-db-0' }, 1500)
    await wait(context)
    expect(await orAbsent(cluster.core.readPersistentVolume({ name }))).toBeUndefined()
  },
)
