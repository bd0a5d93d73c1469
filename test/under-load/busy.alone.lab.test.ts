import { expect, test } from 'vitest'
import { runProject } from './run-project.ts'

const LIMIT = { timeout: 15 * 60_000 }

test("two servers that can't carry the load of three fail the outage", LIMIT, async () => {
  const { outage } = await runProject(['mysql-group/capacity', '--timers', 'short'])
  expect(outage).toMatchObject({ outcome: 'fail', errorClass: 'AvailabilityError' })
  const load = outage?.numbers?.[0]?.load
  expect(load).toMatchObject({ zones: { length: 2 }, overload: expect.any(Object) })
  expect(load?.offeredPerSecond).toBeCloseTo(60, 0)
})
