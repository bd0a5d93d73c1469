import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { MissedReceipt } from '../../../base/model/missed-receipts.ts'
import type { Evidence } from '../../../base/model/scenario.ts'
import { Timeline } from '../../run/timeline.ts'
import { NO_SABOTAGE } from '../seams.ts'
import { Clients } from './clients.ts'
import { KeptWrites } from './earlier-writes.ts'
import { type Answer, ModelClients } from './testing/model-clients.ts'
import { plainLoad } from './testing/plain-load.ts'

const zones = ['a', 'b', 'c']

/** A scenario whose real clients use a model of a database, on the model's clock. */
class Scenario {
  readonly sets = new Map<string, string[]>()
  readonly evidence: Evidence[] = []
  readonly receipts: MissedReceipt[] = []
  readonly #kept = new KeptWrites()
  readonly #folder = mkdtempDisposableSync(join(tmpdir(), 'zonefall-clients-'))
  readonly #timeline = new Timeline(join(this.#folder.path, 'events'), 0, 'scenario')
  readonly #clock = vi.spyOn(performance, 'now')

  constructor() {
    onTestFinished(() => {
      this.#clock.mockRestore()
      this.#timeline.close()
      this.#folder.remove()
    })
  }

  /** Sends a load for ten seconds. With `receiptOf`, it is a team's own. */
  async load(name: string, receiptOf?: () => string): Promise<Clients> {
    const hasOwnLoad = receiptOf !== undefined
    const answer: Answer = ({ kind, key, value = '' }) => {
      const ids = this.sets.get(key) ?? []
      const found = ids.map((id) => ({ value: id }))
      if (kind !== 'insert') return { outcome: 'ok', found, ...(hasOwnLoad && { missed: [] }) }
      this.sets.set(key, [...ids, value])
      return { outcome: 'ok', ...(hasOwnLoad && { receipt: receiptOf() }) }
    }
    const model = new ModelClients({ name, zones, pods: 1 }, answer, hasOwnLoad)
    this.#clock.mockImplementation(() => model.nowNs / 1e6)
    await model.run(10)
    const context = {
      run: {
        dir: this.#folder.path,
        timeline: this.#timeline,
        startedAtEpochMs: performance.timeOrigin,
      },
      control: {
        info: { id: 'db/file/one', options: {} },
        evidence: (item: Evidence) => this.evidence.push(item),
        missedReceipts: (found: MissedReceipt[]) => this.receipts.push(...found),
      },
      faultState: { caused: [] },
      seams: NO_SABOTAGE,
    }
    const installed = {
      fleet: model.fleet,
      load: plainLoad({ name, zones }, hasOwnLoad),
      database: { access: {}, latestShare: 0 },
      bundled: hasOwnLoad ? { load: 'load.ts' } : {},
      kept: this.#kept,
      facts: {},
    }
    return Reflect.construct(Clients, [context, installed])
  }

  loseOneWrite(): void {
    this.sets.values().next().value!.shift()
  }
}

test('the loss of clients that still run cannot be judged', async () => {
  const clients = await new Scenario().load('only')
  await expect(clients.checks.toHaveLostNothing()).rejects.toThrow('have not been stopped')
})

test('a check of the loss is as old as the last reads, and readAgain makes new ones', async () => {
  const scenario = new Scenario()
  const clients = await scenario.load('only')
  await clients.stop()
  await clients.checks.toHaveLostNothing()
  const laterMs = performance.now()
  scenario.loseOneWrite()
  await clients.readAgain()
  await expect(clients.checks.toHaveLostNothing()).rejects.toThrow(/^1 of [\d,]+ acknowledged/)
  expect(laterMs).toBeGreaterThan(10_000)
  expect(scenario.evidence.map(({ lookedAtMs }) => lookedAtMs)).toEqual([10_000, laterMs])
})

test("a load fails that loses an earlier load's write", async () => {
  const scenario = new Scenario()
  await (await scenario.load('first')).stop()
  const second = await scenario.load('second')
  await second.stop()
  await second.checks.toHaveLostNothing()
  expect(scenario.evidence.at(-1)?.summary).toContain('writes of earlier loads are still there')

  const third = await scenario.load('third')
  scenario.loseOneWrite()
  await third.stop()
  await expect(third.checks.toHaveLostNothing()).rejects.toThrow(
    /^1 of [\d,]+ acknowledged writes of earlier loads/,
  )
})

test('ids that a new primary gives out again are lost, and the reports get their receipts', async () => {
  const scenario = new Scenario()
  let writes = 0
  // After the id 60, the counter falls back to 41.
  const clients = await scenario.load('only', () => `${(writes += 1) > 60 ? writes - 20 : writes}`)
  await clients.stop()
  await expect(clients.checks.toHaveLostNothing()).rejects.toThrow(/^20 of [\d,]+ acknowledged/)
  expect(scenario.receipts.map(({ receipt, state }) => `${state} ${receipt}`).toSorted()).toEqual(
    Array.from({ length: 20 }, (_, before) => `reused ${41 + before}`),
  )
})
