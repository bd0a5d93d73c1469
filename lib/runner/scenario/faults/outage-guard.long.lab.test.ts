import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { changeNode, changeTaints } from '../../../cluster/kube/node-state.ts'
import { UNREACHABLE_TAINT } from '../../../cluster/kube/node-taints.ts'
import { startTestApiServer, type TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { AvailabilityError } from '../../../base/model/errors.ts'
import { pod } from '../../preflight/testing/outage-facts.ts'
import type { ScenarioContext } from '../context.ts'
import { EvictionPostponer } from '../../undo/postpone-evictions.ts'
import { conduct, OUTAGE, startRun, take } from './testing/cordon-as-outage.ts'

let api: TestApiServer

beforeAll(async () => {
  api = await startTestApiServer()
  for (const zone of ['a', 'b']) await api.addNode(`${zone}1`, zone)
  await api.cluster.core.createNamespacedPod({ namespace: 'default', body: pod('default') })
})
afterEach(() => void vi.useRealTimers())
afterAll(() => api[Symbol.asyncDispose]())

const specOf = async (name: string) => (await api.cluster.core.readNode({ name })).spec
const setCordon = (name: string, unschedulable: boolean): Promise<void> =>
  changeNode(api.cluster, name, () => ({ spec: { unschedulable } }))

const outcomeOf = async (body: (context: ScenarioContext) => Promise<unknown>) =>
  conduct(await startRun(api), body)

test('a fault that outlasts its limit is healed, and later checks of its scenario do not count', async () => {
  const seen: unknown[] = []
  const outcome = outcomeOf(async (context) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const { observation } = await take(context, 'a1')
    seen.push(observation.data, (await specOf('a1'))?.unschedulable)
    vi.advanceTimersByTime(255_000)
    vi.useRealTimers()
    await expect.poll(() => context.run.journal.pending(), { timeout: 30_000 }).toEqual([])
    seen.push((await specOf('a1'))?.unschedulable)
    throw new AvailabilityError('The pod did not stay away.')
  })
  await expect(outcome).rejects.toThrow('zonefall ended the fault')
  expect(seen).toEqual([{ timerSeconds: 270 }, true, undefined])
})

test('a fault that evicts at once skips its scenario, but only on the node of a protected pod', async () => {
  const fault = { ...OUTAGE, evicts: 'all' } as const
  expect(await outcomeOf((context) => take(context, 'a1', fault))).toBe('skipped')
  expect(await outcomeOf((context) => take(context, 'b1', fault))).toBe('pass')
})

test('an impaired zone prevents a fault in another, unless the scenario has hit it', async () => {
  await setCordon('b1', true)
  onTestFinished(() => setCordon('b1', false))
  await expect(outcomeOf((context) => take(context, 'a1'))).rejects.toThrow('b1 is cordoned')
  const both = outcomeOf(async (context) => [await take(context, 'b1'), await take(context, 'a1')])
  expect(await both).toBe('pass')
})

test('only the evicting taint is removed, and only shortly before the eviction', async () => {
  const postponer = new EvictionPostponer(api.cluster, 'a1')
  const kept = [
    { key: UNREACHABLE_TAINT, effect: 'NoSchedule' },
    { key: 'dedicated', effect: 'NoExecute' },
  ]
  await postponer.postpone([pod('default')], 0)
  await changeTaints(api.cluster, 'a1', () => [
    ...kept,
    { key: UNREACHABLE_TAINT, effect: 'NoExecute' },
  ])
  await postponer.postpone([pod('default')], 269_000)
  expect((await specOf('a1'))?.taints).toHaveLength(3)
  await postponer.postpone([pod('default')], 270_000)
  expect((await specOf('a1'))?.taints).toMatchObject(kept)
})
