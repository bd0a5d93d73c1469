import { describe, expect, test } from 'vitest'
import { guestOfFile, HOUR_MS } from './guest-of-file.ts'

const guest = guestOfFile()

const inEachZone = (pattern: RegExp): unknown[] =>
  Array.from({ length: 3 }, (): unknown => expect.stringMatching(pattern))

describe('on a new Debian with only cgroup v2', { timeout: HOUR_MS }, () => {
  test('the lab brings up three zones', async () => {
    expect(await guest.call('labUp')).toEqual({
      cgroups: expect.stringMatching(/^cgroup2 \S*nsdelegate\S*$/),
      zones: ['us-east-1a', 'us-east-1b', 'us-east-1c'],
      machines: 3,
    })
  })

  test('pods with volumes start, get the controllers, and reach a Service', async () => {
    expect(await guest.call('deploy')).toEqual({
      controllers: inEachZone(/^cpuset cpu io memory .*pids/),
      resolved: inEachZone(/^[\d.]+ +STREAM kubernetes/),
    })
  })

  test('reads and writes of a stalled volume wait until the heal', async () => {
    expect(await guest.call('stallVolume')).toEqual({
      doneInStall: 'elsewhere',
      doneAfter: 'elsewhere read write',
    })
  })

  test("a power cut ends a zone's processes, and loses what was not synced", async () => {
    expect(await guest.call('cutPower')).toEqual({
      inOutage: ['S', 'S'],
      machines: 2,
      kept: '/data/synced',
    })
  })

  test("a freeze stops one zone's containers, and they start anew", async () => {
    expect(await guest.call('freezeZone')).toEqual({
      inOutage: ['S', 'S', 'T'],
      after: ['S', 'S', 'S'],
      kept: '/data/mark',
    })
  })

  test('the lab goes down during a stall, and leaves nothing', async () => {
    expect(await guest.call('labDown')).toEqual({ cgroups: [], loopDevices: [], processes: [] })
  })
})
