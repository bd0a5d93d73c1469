import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { $ } from 'zx'
import { ownModule } from '../../lib/base/std/installation.ts'

test("Cassandra's dynamic snitch does not keep a check from reading a slow replica", async () => {
  await using out = await mkdtempDisposable(join(tmpdir(), 'zonefall-slow-replica-'))
  const env = { ...process.env, ZONEFALL_LAB: 'slow-replica' }
  const run = $({ cwd: import.meta.dirname, env, quiet: true, nothrow: true })
  const main = ownModule('lib/cli/main.ts')
  const { stdall } = await run`${process.execPath} ${main} run slow-replica --out ${out.path}`
  expect(stdall).toContain('1 passed, 0 failed, 0 unknown')
})
