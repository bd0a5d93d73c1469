import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startThreeZoneApiServer } from '../../lib/cluster/kube/testing/api-server.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { Supervision } from '../benches/supervision.ts'

test('a skip injects nothing, a hang is healed at its limit, and hooks run around each', async () => {
  await using api = await startThreeZoneApiServer()
  await using supervision = await Supervision.open(api, 'habits')
  const run = supervision.start(['habits/failed-hook', 'habits/vitest'])
  expect({ code: await run.ended, output: run.output() }).toMatchObject({ code: 2 })
  const dir = join(supervision.out, 'latest')
  const { summary } = await readRun(dir)
  const results = summary.results.filter(({ id }) => id.startsWith('habits/vitest/'))
  expect(summary.results.filter((one) => !results.includes(one))).toMatchObject([
    {
      outcome: 'unknown',
      reason: expect.stringContaining('The table exists.'),
      details: { output: 'afterAll' },
    },
    {
      outcome: 'unknown',
      reason: expect.stringContaining('beforeAll() failed: The table exists.'),
    },
  ])
  const hung = /time limit of 500 ms while it waited for cordonZone\(\) \(vitest.scenario.ts:\d+\)/
  expect(results).toMatchObject([
    { outcome: 'skipped', reason: 'its file skips it', skip: { kind: 'declared' } },
    { id: 'habits/vitest/still-to-write', outcome: 'skipped' },
    {
      outcome: 'unknown',
      reason: expect.stringMatching(hung),
      evidence: [{ verdict: 'true' }],
      details: { source: expect.stringMatching(/> \d+ \| +const cordoning = cause.cordonZone/) },
    },
    { id: 'habits/vitest/next', outcome: 'pass' },
    { id: 'habits/vitest/level-one', outcome: 'skipped', reason: 'one is not enough' },
    {
      id: 'habits/vitest/level-local-quorum',
      title: 'it reads with LOCAL_QUORUM',
      outcome: 'pass',
    },
  ])
  expect(results.at(-1)?.details?.output).toBe(
    [
      'beforeAll',
      'beforeEach, set up, afterEach, tear down',
      'beforeEach, set up, refused, afterEach, tear down',
      'beforeEach, afterEach',
      'beforeEach, afterEach',
    ].join(', '),
  )
  const journal = await readFile(join(dir, 'journal.ndjson'), 'utf8')
  expect(new Set(journal.match(/habits\/vitest\/[\w-]+/g))).toEqual(
    new Set(['habits/vitest/hangs']),
  )
  expect(await supervision.cordoned()).toEqual([])
})
