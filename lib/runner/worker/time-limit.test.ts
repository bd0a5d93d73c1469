import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { PlacementError } from '../../base/model/errors.ts'
import { offTheClock } from '../../base/std/deadline.ts'
import { until } from '../../base/std/poll.ts'
import { Journal } from '../run/journal.ts'
import { INSPECT_VARIABLE } from './inspect.ts'
import { outcomeOfError } from './outcome.ts'
import { scenarioLimitMs } from './scenario-time-limit.ts'
import { type AtEnd, runToEnd } from './stray-calls.ts'

const never = () => new Promise<void>(() => {})

const ring = () => ({
  wait: () => until({ what: 'nothing', budget: 'podReady', intervalMs: 5 }, () => 'not yet'),
  around: (meanwhile: () => Promise<void>) => meanwhile(),
  deploy: () => offTheClock(() => sleep(60)),
})
type Body = (fixtures: { ring: ReturnType<typeof ring> }, atEnd: AtEnd) => Promise<void>

const conduct = (body: Body) =>
  runToEnd(body, { ring: ring() }, () => {}, 20).then(() => ({ outcome: 'pass' }), outcomeOfError)

test.for<[RegExp, Body]>([
  [/in its own code, before any call of a fixture\.$/, never],
  [/waited for wait\(\) \(time-limit.test.ts:\d+\)\.$/, (fixtures) => fixtures.ring.wait()],
  [/waited for around\(\)/, (fixtures) => fixtures.ring.around(never)],
  [/waited for wait\(\)/, async (fixtures) => void fixtures.ring.wait().catch(() => {})],
])('a hang is unknown, and its reason matches %s', async ([reason, body]) => {
  expect(await conduct(body)).toMatchObject({
    outcome: 'unknown',
    errorClass: 'ScenarioTimeoutError',
    reason: expect.stringMatching(reason),
  })
})

test('a failure stays one if its clean-up reaches the limit', async () => {
  const verdict = await conduct(async (fixtures, atEnd) => {
    atEnd(() => fixtures.ring.wait())
    throw new PlacementError('It does not hold.')
  })
  expect(verdict).toMatchObject({ outcome: 'fail' })
})

test("the deployment's time doesn't count", async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  const verdict = await conduct((fixtures) => fixtures.ring.deploy())
  vi.useRealTimers()
  expect(verdict).toEqual({ outcome: 'pass' })
})

test('a fault that is half injected ends its change before the heal, and makes no other', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-limit-'))
  const journal = new Journal(join(folder.path, 'journal.ndjson'))
  const cordoned: string[] = []
  const cordon = async () => {
    for (const node of ['a', 'b']) {
      await journal.change({ action: `cordon ${node}`, undo: { kind: 'none' } }, async () => {
        await sleep(60)
        cordoned.push(node)
      })
    }
  }
  const run = runToEnd(
    ({ faults }) => faults.cordon(),
    { faults: { cordon } },
    () => {},
    20,
  )
  await expect(run).rejects.toThrow('time limit')
  expect(cordoned).toEqual(['a'])
  journal.close()
})

test.for<[object, object, number]>([
  [{}, {}, 3_600_000],
  [{ typicalSeconds: 600 }, {}, 6_000_000],
  [{}, { holdMs: 900_000 }, 6_300_000],
  [{ timeout: 5000 }, { holdMs: 900_000 }, 5000],
  [{ timeout: 0 }, {}, Infinity],
  [{ eachZone: true }, {}, Infinity],
])('the limit of %j in a run with %j is %d ms, and none with a debugger', ([own, options, ms]) => {
  const limit = () =>
    scenarioLimitMs(
      Object({ options: own }),
      Object({ options, target: { zones: [1, 2, 3] } }),
      false,
    )
  expect(limit()).toBe(ms)
  vi.stubEnv(INSPECT_VARIABLE, '9229')
  expect(limit()).toBe(Infinity)
  vi.unstubAllEnvs()
})
