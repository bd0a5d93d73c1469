import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { Cache } from '../artifacts/cache.ts'
import { soonestVersion } from './prepare-host.ts'

test.for([
  ['', '1.34'],
  ['none', '1.34'],
  ['lab.tar', '1.36'],
] as const)(
  'with an empty cache and the archive %j, the soonest version is %s',
  async ([archive, version], { onTestFinished }) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-cache-'))
    vi.stubEnv('ZONEFALL_LAB_CACHE', archive)
    onTestFinished(() => void vi.unstubAllEnvs())
    expect(await soonestVersion(new Cache(folder.path))).toBe(version)
  },
)
