import { expect, test } from 'vitest'
import { CqlError } from './driver/pod-session.ts'
import { clientTimeout, serverTimeout, unavailable } from './driver/testing/driver-errors.ts'
import { AvailabilityError, InconclusiveError } from '../../base/model/errors.ts'
import type { Evidence } from '../../base/model/scenario.ts'
import { served } from './refusal.ts'

async function endOf(cause: Error): Promise<{ error: unknown; kept: Evidence[] }> {
  const kept: Evidence[] = []
  const control = { evidence: (item: Evidence) => void kept.push(item) }
  const requests = () => Promise.reject(new CqlError('cassandra-0', 'QUORUM', cause))
  const error: unknown = await served(control, 'reads back', requests).catch((it: unknown) => it)
  return { error, kept }
}

test('Unavailable fails the check, with the refusal as evidence', async () => {
  const { error, kept } = await endOf(unavailable())
  expect(error).toBeInstanceOf(AvailabilityError)
  expect(kept).toMatchObject([{ verdict: 'false', data: { refusal: 'unavailable' } }])
})

// A server's time-out is repeated for 30 s, so test/matchers has it, on a virtual clock.
test.each([clientTimeout(), new Error('Socket was closed')])(
  'nobody knows what to make of: %s',
  async (cause) => {
    const { error, kept } = await endOf(cause)
    expect(error).toBeInstanceOf(InconclusiveError)
    expect(kept).toMatchObject([{ verdict: 'unknown' }])
  },
)

test("a server's time-out is no verdict if the next try is served", async () => {
  const causes = [serverTimeout()]
  const requests = async () => {
    const cause = causes.pop()
    if (cause) throw new CqlError('cassandra-0', 'QUORUM', cause)
    return 'rows'
  }
  expect(await served({ evidence: () => undefined }, 'reads back', requests)).toBe('rows')
})
