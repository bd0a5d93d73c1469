import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { $ } from 'zx'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'

const BENCH = join(INSTALL_ROOT, 'test/benches/switch-around.ts')

/** The drivers of MongoDB and Valkey have such tests in their own folders. */
const SETUPS = ['patroni-sync', 'mysql-group', 'postgresql-sync']

test('each candidate becomes the primary', { timeout: 20 * 60_000 }, async () => {
  await using project = await mkdtempDisposable(join(tmpdir(), 'zonefall-switchover-'))
  for (const setup of SETUPS) {
    await mkdir(join(project.path, 'scenarios', setup), { recursive: true })
    await writeFile(
      join(project.path, 'scenarios', setup, 'switchover.scenario.ts'),
      `import { switchAround } from ${JSON.stringify(BENCH)}\nswitchAround()\n`,
    )
  }
  const args = ['run', 'switchover', '--parallel', '2', '--timers', 'short']
  const { stdout, exitCode } = await $({
    cwd: project.path,
    env: { ...process.env, ZONEFALL_LAB: 'switchover-test', NO_COLOR: '1' },
    nothrow: true,
    verbose: true,
  })`${process.execPath} ${join(INSTALL_ROOT, 'lib/cli/main.ts')} ${args} --out ${join(INSTALL_ROOT, 'reports/switchover')}`
  expect(stdout).toContain(`${SETUPS.length} scenarios passed`)
  expect(exitCode).toBe(0)
})
