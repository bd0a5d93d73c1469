import { describe, expect, test } from 'vitest'
import { guestOfFile, HOUR_MS } from './guest-of-file.ts'

const guest = guestOfFile()

describe("on a developer's machine with only cgroup v2", { timeout: 4 * HOUR_MS }, () => {
  test('AppArmor, Docker, systemd-resolved and udisks are running', async () => {
    expect(await guest.call('describeMachine')).toEqual({
      services: ['active', 'active', 'active', 'active'],
      appArmor: 'Yes',
    })
  })

  test("etcd passes the default run's three faults, and root leaves no file to the user", async () => {
    expect(await guest.call('runThreeFaults')).toEqual({
      exitCode: 0,
      results: ['cordon', 'detach', 'terminate'].map((name) => ({
        id: `etcd/failover/${name}`,
        outcome: 'pass',
      })),
      notTheUsers: '',
    })
  })
})
