import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startThreeZoneApiServer } from '../../lib/cluster/kube/testing/api-server.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { Supervision } from '../benches/supervision.ts'

test('no scenario passes without its await, and none disturbs the next', async () => {
  await using api = await startThreeZoneApiServer()
  await using supervision = await Supervision.open(api, 'slips')
  const run = supervision.start(['slips/await'])
  expect({ code: await run.ended, output: run.output() }).toMatchObject({ code: 1 })
  const dir = join(supervision.out, 'latest')
  const missing = (call: string) =>
    expect.stringContaining(`An await is missing: ${call}() (await.scenario.ts:`)
  const { results } = (await readRun(dir)).summary
  expect(results.map(({ outcome, reason, tags }) => ({ outcome, reason, tags }))).toMatchObject([
    { outcome: 'fail', reason: missing('toHaveCordoned'), tags: [] },
    { outcome: 'unknown', reason: missing('cordonZone') },
    { outcome: 'unknown', reason: missing('cordonZone') },
    { outcome: 'pass', reason: undefined },
  ])
  expect(await readFile(join(dir, 'junit.xml'), 'utf8')).toContain('0 nodes are cordoned.')
  const journal = await readFile(join(dir, 'journal.ndjson'), 'utf8')
  expect([journal.includes('await/fault'), journal.includes('await/late')]).toEqual([true, false])
  expect(await supervision.cordoned()).toEqual([])
})
