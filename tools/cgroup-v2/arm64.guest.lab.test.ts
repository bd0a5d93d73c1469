/**
 * Runs the lab on an emulated arm64 machine that has only cgroup v2. That takes about two hours on two
 * cores, so run it only after a change for arm64 or cgroup v2. It installs QEMU, lets the kernel run
 * programs for arm64 until the next reboot, and builds the lab with `ZONEFALL_BUILD_FOR=arm64`.
 *
 *     npx vitest run --config vitest.lab.config.ts --project guest
 */
import { beforeAll, describe, expect, test } from 'vitest'
import { guestsOfFile, HOUR_MS } from './guest-of-file.ts'
import type { Guest } from './guest.ts'

const boot = guestsOfFile()

const inEachZone = (pattern: RegExp): unknown[] =>
  Array.from({ length: 3 }, (): unknown => expect.stringMatching(pattern))

const ending = (exitCode: number, text: string): object => ({
  exitCode,
  output: expect.stringContaining(text),
})

describe('a user on arm64 with only cgroup v2', { timeout: 2 * HOUR_MS, concurrent: true }, () => {
  test('passes the three scenarios that init writes, and an outage', async () => {
    await using guest = await boot()
    expect(await guest.call('runFirstScenarios')).toEqual(
      ending(0, '3 passed, 0 failed, 0 unknown'),
    )
    expect(await guest.call('runOutage')).toEqual(ending(0, '1 passed, 0 failed, 0 unknown'))
  })

  test('runs the lab under Docker, which has not loaded br_netfilter', async () => {
    await using guest = await boot()
    expect(await guest.call('runInContainer')).toEqual({
      ...ending(0, '1 passed, 0 failed, 0 unknown'),
      hadModule: false,
      cgroups: '2',
    })
  })

  test('is told to give Docker more than 2 GiB', async () => {
    await using guest = await boot(2)
    expect(await guest.call('runDefaultInContainer')).toEqual(ending(3, 'needs 4 GiB'))
  })
})

describe('on a new Debian for arm64 with only cgroup v2', { timeout: HOUR_MS }, () => {
  let guest: Guest
  beforeAll(async () => {
    guest = await boot()
    return () => guest[Symbol.asyncDispose]()
  })

  test('the lab brings up three zones', async () => {
    expect(await guest.call('labUp')).toEqual({
      machine: 'aarch64',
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

  test("a zone's delayed packets arrive", async () => {
    expect(await guest.call('delayZone')).toEqual({
      roundTripsMs: expect.toSatisfy(
        (all: number[]) => all.length > 0 && all.every((ms) => ms >= 200),
      ),
    })
  })

  test('Cassandra answers at QUORUM', async () => {
    expect(await guest.call('queryCassandra')).toEqual({
      answer: expect.stringMatching(/level set to QUORUM[^]*teapot/),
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
