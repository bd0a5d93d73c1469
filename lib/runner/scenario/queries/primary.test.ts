import { beforeEach, expect, test, vi } from 'vitest'
import { AvailabilityError, InconclusiveError } from '../../../base/model/errors.ts'
import { BUDGETS } from '../../../base/std/budgets.ts'
import { type Leaders, requireFailover } from './primary.ts'

beforeEach(() => {
  const before = { ...BUDGETS }
  Object.assign(BUDGETS, { sqlQuery: 10, standbyPromoted: 200 })
  return () => void Object.assign(BUDGETS, before)
})

async function failOver(leaders: Leaders): Promise<unknown> {
  const evidence = vi.fn<(item: object) => void>()
  const timeline = { span: (_kind: string, _about: object, work: () => unknown) => work() }
  await requireFailover(
    Object({ name: 'db-0', context: { run: { timeline }, control: { evidence } } }),
    leaders,
  )
  return evidence.mock.lastCall?.[0]
}

test('the wait outlasts the old primary, and a time without any', async () => {
  Object.assign(BUDGETS, { standbyPromoted: 20_000 })
  const answers = [['db-0'], []]
  expect(await failOver(async () => answers.shift() ?? ['db-2'])).toMatchObject({
    verdict: 'true',
    summary: 'db-2 took over from db-0.',
  })
})

test.for([{ leaders: ['db-0'] }, { leaders: [] }, { leaders: ['db-1', 'db-0'] }])(
  'with the primaries $leaders, nobody took over',
  async ({ leaders }) => {
    await expect(failOver(async () => leaders)).rejects.toThrow(AvailabilityError)
  },
)

test('a refused login is no failure of the database', async () => {
  const refused = new InconclusiveError('No connection.', { cause: new Error('wrong password') })
  await expect(failOver(() => Promise.reject(refused))).rejects.toBe(refused)
})
