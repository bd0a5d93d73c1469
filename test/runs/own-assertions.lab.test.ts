import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startThreeZoneApiServer } from '../../lib/cluster/kube/testing/api-server.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { Supervision } from '../benches/supervision.ts'

test("a scenario's own assertions decide its verdict, and a false one gives exit code 1", async () => {
  await using api = await startThreeZoneApiServer()
  await using supervision = await Supervision.open(api, 'slips')
  const run = supervision.start(['slips/assert'])
  expect({ code: await run.ended, output: run.output() }).toMatchObject({ code: 1 })
  const { results } = (await readRun(join(supervision.out, 'latest'))).summary
  expect(results).toMatchObject([
    { outcome: 'pass', evidence: [{ summary: 'assert.equal(3, 3) holds.' }] },
    {
      outcome: 'fail',
      reason: expect.stringMatching(/\(assert.scenario.ts:\d+\) failed: .*3 !== 4/),
    },
    { outcome: 'pass', evidence: [{ check: 'there is a try for each zone', data: { tries: 3 } }] },
    { outcome: 'fail', reason: expect.stringContaining('to deeply equal []') },
    { outcome: 'unknown', reason: expect.stringContaining('no matcher was called') },
  ])
})

test('no caught or soft failure gives a pass', async () => {
  await using api = await startThreeZoneApiServer()
  await using supervision = await Supervision.open(api, 'slips')
  const run = supervision.start(['habits/swallowed'])
  expect({ code: await run.ended, output: run.output() }).toMatchObject({ code: 1 })
  const { results } = (await readRun(join(supervision.out, 'latest'))).summary
  expect(results).toHaveLength(18)
  expect(results.filter(({ id, outcome }) => !id.includes(`/${outcome}-`))).toEqual([])
})
