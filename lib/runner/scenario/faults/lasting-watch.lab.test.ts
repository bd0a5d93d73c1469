import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { AvailabilityError, DataLossError } from '../../../base/model/errors.ts'
import { BUDGETS } from '../../../base/std/budgets.ts'
import { changeNode } from '../../../cluster/kube/node-state.ts'
import type { TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import { conclude } from '../checks.ts'
import type { ScenarioContext } from '../context.ts'
import { conduct, OUTAGE, startRun, take } from './testing/cordon-as-outage.ts'
import { discardVolume } from '../volumes/discard-volume.ts'
import { howEndedEarly } from './fault-record.ts'

const { faultLook } = BUDGETS
let api: TestApiServer
beforeAll(async () => {
  Object.assign(BUDGETS, { faultLook: 100 })
  api = await borrowApiServer()
  for (const zone of ['a', 'b']) await api.addNode(`${zone}1`, zone)
})
afterEach(() => changeNode(api.cluster, 'a1', () => ({ spec: { unschedulable: null } })))
afterAll(() => {
  Object.assign(BUDGETS, { faultLook })
  return api[Symbol.asyncDispose]()
})

const CORDON = { ...OUTAGE, sparesOthers: true } as const
const ENDED = /^Something ended the fault zone-outage of a1 .* Node a1 was uncordoned\. .* UTC\.$/
const FINDINGS = { wrong: ['It is broken.'], unknown: [], summary: '' }

async function setCordon(value: boolean): Promise<void> {
  const body = [{ op: 'add', path: '/spec/unschedulable', value }]
  await api.cluster.core.patchNode({ name: 'a1', body, fieldManager: 'kubectl' })
}
const outcomeOf = async (body: (context: ScenarioContext) => Promise<unknown>) =>
  conduct(await startRun(api), body).catch((error: Error) => error.message)

type Next = (context: ScenarioContext, heal: () => Promise<void>) => unknown
test.for<[string, RegExp, Next]>([
  ['a heal', ENDED, (_context, heal) => heal()],
  ['the end of the scenario', ENDED, () => undefined],
  [
    'a failed check',
    ENDED,
    ({ control }) => conclude(control, 'served', AvailabilityError, FINDINGS),
  ],
  [
    'lost data',
    /It is broken/,
    ({ control }) => conclude(control, 'kept', DataLossError, FINDINGS),
  ],
])('%s after somebody has ended the fault gives %s', async ([, wanted, next]) => {
  const outcome = await outcomeOf(async (context) => {
    const fault = await take(context, 'a1', CORDON)
    await setCordon(false)
    await next(context, () => fault.heal())
  })
  expect(outcome).toMatch(wanted)
})

test('a cordon that was lifted for a moment has not lasted, and the new one stays', async () => {
  const outcome = await outcomeOf(async (context) => {
    await take(context, 'a1', CORDON)
    for (const value of [false, true]) await setCordon(value)
  })
  expect(outcome).toMatch(ENDED)
  expect((await api.cluster.core.readNode({ name: 'a1' })).spec?.unschedulable).toBe(true)
})

test('a check that failed while the fault held still counts, and no further fault begins', async () => {
  let looks = 0
  let second: unknown
  const outcome = await outcomeOf(async (context) => {
    await take(context, 'a1', {
      ...CORDON,
      endedEarly: (...asked) => CORDON.endedEarly(...asked).finally(() => looks++),
    })
    context.control.evidence({ check: 'served', verdict: 'false', summary: 'It is broken.' })
    await expect.poll(() => looks, { timeout: 30_000 }).toBeGreaterThan(1)
    await setCordon(false)
    await expect
      .poll(() => howEndedEarly(context.faultState.caused), { timeout: 30_000 })
      .toBeDefined()
    second = await take(context, 'b1', CORDON).catch((error: Error) => error.message)
  })
  expect([outcome, second]).toEqual([
    expect.stringContaining('It is broken'),
    expect.stringMatching(ENDED),
  ])
})

test("a fault that the scenario's own heal of another has ended is no obstacle", async () => {
  const outcome = await outcomeOf(async (context) => {
    const faults = [await take(context, 'a1', CORDON), await take(context, 'a1', CORDON)]
    for (const fault of faults) await fault.heal()
  })
  expect(outcome).toBe('pass')
})

test.for([
  ['db-0', /^pass$/],
  ['db-1', ENDED],
] as const)(
  'a fault of db-0 that ends as the scenario discards %s gives %s',
  async ([name, wanted]) => {
    const outcome = await outcomeOf(async (context) => {
      const plan = async () => ({ subject: 'a1', text: '', touches: ['pod/db-0'] })
      await take(context, 'a1', { ...CORDON, endsWithItsPod: true, plan })
      const deployment = { workload: { namespace: 'default' }, requireOwned: () => undefined }
      const placement = { uid: 'old', volumes: [] }
      await discardVolume(Object.create({ context, deployment, name, placement }))
      await setCordon(false)
    })
    expect(outcome).toMatch(wanted)
  },
)

test("a fault that can't be asked gives no pass, and is healed", async () => {
  const endedEarly = () => Promise.reject(new Error('AWS is away.'))
  const outcome = await outcomeOf(async (context) => {
    await (await take(context, 'a1', { ...CORDON, endedEarly })).heal()
    expect(context.run.journal.pending()).toEqual([])
  })
  expect(outcome).toMatch(/^It is not known whether .* has lasted: AWS is away/)
})
