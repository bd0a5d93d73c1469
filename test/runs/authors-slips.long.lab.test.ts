import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { $ } from 'zx'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { readRun } from '../../lib/report/read-run.ts'

const FILES: Readonly<Record<string, string>> = {
  'during-outage': `
const faults = ['zone-outage']

scenario('failover', { title: 'a standby takes over', faults }, async ({ postgresql, database, faults, expect }) => {
  const old = await postgresql.primary()
  await faults.zoneOutage(old.zone)
  await postgresql.untilFailedOver(old)
  expect((await postgresql.primary()).name).not.toBe(old.name)
  await database.untilFailedOver(old)
  expect((await database.pod(1)).name).toBe('patroni-1')
})

scenario('scale', { title: 'a standby can be added while a zone is down', faults }, async ({ postgresql, faults, expect }) => {
  const primary = await postgresql.primary()
  const standby = (await postgresql.pods()).find(({ name }) => name !== primary.name)
  await faults.zoneOutage(standby.zone)
  await postgresql.scaleTo(4)
  expect(await postgresql.query('SELECT 1', [], { pod: await postgresql.pod(3) })).toHaveLength(1)
})`,
  'hook-repeats': `
beforeAll(async ({ postgresql }) => {
  await postgresql.query('CREATE TABLE items (id int)')
  await postgresql.query('CREATE TABLE items (id int)')
})

for (const name of ['one', 'two', 'three'])
  scenario(name, { title: name }, async ({ postgresql, expect }) => {
    await expect(postgresql).toBeHealthy()
  })`,
}

test(
  "Patroni's waits work during an outage, and a failed beforeAll ends its file",
  { timeout: 20 * 60_000 },
  async () => {
    await using project = await mkdtempDisposable(join(tmpdir(), 'zonefall-slips-'))
    const folder = join(project.path, 'scenarios/patroni-sync')
    await mkdir(folder, { recursive: true })
    const head = `import { beforeAll, scenario } from ${JSON.stringify(join(INSTALL_ROOT, 'fixtures/index.ts'))}\n`
    for (const [name, text] of Object.entries(FILES))
      await writeFile(join(folder, `${name}.scenario.ts`), head + text)
    const out = join(INSTALL_ROOT, 'reports/authors-slips')
    const args = ['run', ...Object.keys(FILES), '--timers', 'short', '--verbose', '--out', out]
    const { stdout, exitCode } = await $({
      cwd: project.path,
      env: { ...process.env, ZONEFALL_LAB: 'slips-test', NO_COLOR: '1' },
      nothrow: true,
      verbose: true,
    })`${process.execPath} ${join(INSTALL_ROOT, 'lib/cli/main.ts')} ${args}`

    const { results } = (await readRun(join(out, 'latest'))).summary
    const outcomes = results.map(({ id, outcome }) => [id.split('/').at(-1), outcome])
    expect(Object.fromEntries(outcomes)).toEqual({
      failover: 'pass',
      scale: 'pass',
      one: 'unknown',
      two: 'unknown',
      three: 'unknown',
    })
    expect(stdout.match(/UNKNOWN .*\n.*relation "items" already exists/g)).toHaveLength(3)
    // Each scenario that gets a deployment takes this step, so only the first of the three got one.
    expect(stdout.match(/begin .*prove steady state/g)).toHaveLength(3)
    expect(exitCode).toBe(2)
  },
)
