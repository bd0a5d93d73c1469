import { describe, expect, test } from 'vitest'
import { guestOfFile, HOUR_MS } from './guest-of-file.ts'

const guest = guestOfFile()

describe("on a developer's machine with only cgroup v2", { timeout: 3 * HOUR_MS }, () => {
  test('Cassandra and MySQL start within their memory limits', async () => {
    const unharmed = { kills: 'oom_kill 0', restarts: 0 }
    expect(await guest.call('startServers')).toMatchObject({
      cassandra: { limitMiB: 1536, ...unharmed },
      jvm: expect.stringMatching(/Provider: cgroupv2[^]*Memory Limit: 1\.50G/),
      mysql: { limitMiB: 1024, ...unharmed },
    })
  })

  test('etcd passes a power cut', async () => {
    const trial = { survived: true, writes: { resumed: true }, loss: { lost: 0 } }
    expect(await guest.call('cutPowerOfEtcd')).toMatchObject({ results: [{ zoneTest: { trial } }] })
  })
})
