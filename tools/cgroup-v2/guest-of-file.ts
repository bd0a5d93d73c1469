import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { $ } from 'zx/core'
import { BUILD_FOR } from '../../lab/artifacts/target.ts'
import { ARM64 } from '../../lib/base/model/architectures.ts'
import { ensureEmulator } from './emulator.ts'
import { filesIn } from './guest-files.ts'
import { Guest } from './guest.ts'

export const HOUR_MS = 60 * 60_000

/** Makes a disk before the tests of a file. Returns a function that boots a new guest from it. */
export function guestsOfFile(): (memoryGiB?: number) => Promise<Guest> {
  let folder = ''
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'zonefall-guest-'))
    await ensureEmulator()
    const env = { ...process.env, [BUILD_FOR]: ARM64.name }
    await $({ env })`${process.execPath} ${import.meta.dirname}/make-disk.ts ${folder}`
  }, 2 * HOUR_MS)
  // The consoles' logs stay.
  afterAll(() => rm(filesIn(folder).disk, { force: true }))
  return async (memoryGiB = 8) =>
    Guest.boot(filesIn(folder), await mkdtemp(join(folder, 'guest-')), memoryGiB)
}
