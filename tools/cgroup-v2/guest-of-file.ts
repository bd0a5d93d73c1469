import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { ensureHostPackages } from '../../lab/artifacts/host-packages.ts'
import { makeGuestDisk } from './guest-disk.ts'
import { Guest } from './guest.ts'

export const HOUR_MS = 60 * 60_000

/** Boots a guest before the tests of a file, and ends it after them. */
export function guestOfFile(): Pick<Guest, 'call'> {
  let folder = ''
  let guest: Guest
  const cleanUp = new AsyncDisposableStack()
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'zonefall-guest-'))
    await ensureHostPackages({ packages: { 'qemu-system-x86': 'qemu-system-x86_64' } })
    guest = cleanUp.use(new Guest(await makeGuestDisk(folder), folder))
  }, HOUR_MS)
  afterAll(async () => {
    await cleanUp.disposeAsync()
    // The console's log stays.
    await rm(join(folder, 'disk.img'), { force: true })
  })
  return { call: (step) => guest.call(step) }
}
