import { expect, test } from 'vitest'
import { guestOfFile, HOUR_MS } from './guest-of-file.ts'

const guest = guestOfFile()

test('with only cgroup v2, etcd passes a power cut', { timeout: 3 * HOUR_MS }, async () => {
  const trial = { survived: true, writes: { resumed: true }, loss: { lost: 0 } }
  expect(await guest.call('tryDatabase')).toMatchObject({ results: [{ zoneTest: { trial } }] })
})
