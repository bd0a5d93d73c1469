import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { ensureHostPackages } from '../../lab/artifacts/host-packages.ts'
import { makeGuestDisk } from './guest-disk.ts'
import { Guest } from './guest.ts'

const HOUR_MS = 60 * 60_000
let folder = ''
let guest: Guest

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'zonefall-guest-'))
  await ensureHostPackages({ packages: { 'qemu-system-x86': 'qemu-system-x86_64' } })
  guest = new Guest(await makeGuestDisk(folder), folder)
  return () => guest[Symbol.asyncDispose]()
}, HOUR_MS)
// The console's log stays.
afterAll(() => rm(join(folder, 'disk.img'), { force: true }))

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
