import { mkdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $, type ProcessPromise } from 'zx/core'
import { neededOnLab } from '../../lib/discovery/recognition/recognize.ts'
import { readRunFile } from '../../lib/runner/run/run.ts'
import { isNodeReady } from '../../lib/cluster/kube/node-state.ts'
import { dataNameOf } from '../../lib/base/model/data-name.ts'
import { POWER_CUT_WARNING } from '../../lib/base/model/existing-database.ts'
import { readManifests, shippedManifests } from '../../lib/runner/project/manifests.ts'
import { until } from '../../lib/base/std/poll.ts'
import { INIT_FILES } from '../../lib/cli/init/steps.ts'
import { CONTEXTS, type NewEksCluster, startNewEksCluster } from '../benches/new-eks-cluster.ts'
import { SHOP, UsersDatabase, type UsersSetup } from '../benches/users-database.ts'

/** Each database has a whole run on one target, and a killed one on the other. */
const SETUPS: readonly (UsersSetup & Record<'wholeRun' | 'killedOn', string>)[] = [
  {
    setup: 'postgresql-sync',
    name: `${SHOP}/pg`,
    servers: 'cnpg.io/podRole=instance',
    wholeRun: '--target kubeconfig existing/each-zone/partition',
    killedOn: 'eks',
    kinds: ['clusters.postgresql.cnpg.io'],
    // The test's login owns these rows, so it could drop them.
    psql: 'psql -qAt -d app -c "SET ROLE app; $0"',
  },
  {
    setup: 'patroni-sync',
    name: `${SHOP}/patroni`,
    servers: 'app=patroni',
    wholeRun: '--target eks',
    killedOn: 'kubeconfig',
    kinds: [],
    psql: 'PGPASSWORD=$PATRONI_SUPERUSER_PASSWORD /usr/lib/postgresql/17/bin/psql -qAt -h 127.0.0.1 -U postgres -c "$0"',
  },
]
const MINUTE_MS = 60_000

/** Runs with only the rights that `init --existing` writes, on a database that kubectl has applied. */
describe.for(SETUPS)('$setup', { timeout: 20 * MINUTE_MS }, (setup) => {
  let lab: NewEksCluster
  let shop: UsersDatabase
  let before: { contents: string[]; objects: unknown[] }

  function zonefall(line: string, cwd = lab.dir): ProcessPromise {
    const main = join(import.meta.dirname, '../../lib/cli/main.ts')
    const env = { ...process.env, ...lab.env }
    const shell = $({ cwd, env, verbose: true, nothrow: true })
    return shell`${process.execPath} ${main} ${line.split(' ')} --context ${CONTEXTS.run}`
  }
  const run = (options: string): ProcessPromise =>
    zonefall(`run --existing ${setup.name} --quick --namespace zonefall-runs ${options}`)

  async function expectUnharmed(): Promise<void> {
    // A standby drops the data a moment after the primary.
    await expect
      .poll(() => shop.contents(), { timeout: MINUTE_MS, interval: 2000 })
      .toEqual(before.contents)
    expect(await shop.objects()).toEqual(before.objects)
    expect(await zonefall('cleanup --audit --target eks')).toMatchObject({ exitCode: 0 })
  }

  const consentTo = (data: object): Promise<string> =>
    shop.kubectl('-n', 'zonefall', 'patch', 'cm', 'consent', '-p', JSON.stringify({ data }))

  beforeAll(async () => {
    const images = neededOnLab(await readManifests(shippedManifests(setup.setup)))
    lab = await startNewEksCluster({ name: 'unharmed', images })
    shop = new UsersDatabase(lab, setup)
    if (images.includes('postgresql')) await shop.spreadOperator()
    await shop.deploy()
    await zonefall(`init --existing ${setup.name} --admin-context ${CONTEXTS.admin}`)
    await shop.kubectl('apply', '-f', INIT_FILES.rbac, '-f', INIT_FILES.consent)
    await consentTo({ namespaces: 'cnpg-system' })
    await lab.grantAccess()
    before = { contents: await shop.contents(), objects: await shop.objects() }
  }, 30 * MINUTE_MS)
  afterAll(() => lab[Symbol.asyncDispose]())

  test("a run in the primary's zone changes nothing", async () => {
    const zone = await shop.primaryZone()
    const { exitCode, stdall } = await run(`${setup.wholeRun} --zone ${zone} --out reports`)
    expect(stdall).toContain(`The servers of ${setup.name} are back.`)
    expect(exitCode).toBe(0)
    await expectUnharmed()
  })

  test('another machine cleans up after a run that was killed during a fault', async () => {
    const running = run(
      `--target ${setup.killedOn} --zone ${await shop.primaryZone()} --out killed`,
    )
    await until({ what: 'a lost node', budget: 'ringUp', intervalMs: 1000 }, async () => {
      const { items } = await lab.admin.core.listNode()
      if (running.output) throw new Error('The run has ended.')
      return !items.every(isNodeReady) || 'all Ready'
    })
    const { runId, supervisor } = await readRunFile(join(lab.dir, 'killed/latest'))
    process.kill(supervisor.pid, 'SIGKILL')
    await running
    await expect
      .poll(async () => (await shop.contents())[0], { timeout: MINUTE_MS })
      .toContain(dataNameOf(runId))
    await rm(join(lab.dir, 'killed'), { recursive: true })
    const elsewhere = join(lab.dir, 'elsewhere')
    await mkdir(elsewhere)

    expect(
      await zonefall(`cleanup --target ${setup.killedOn} --out reports`, elsewhere),
    ).toMatchObject({
      exitCode: 0,
    })
    await shop.awaitReady()
    await expectUnharmed()
  })

  test('the consent warns, and must name the database', async () => {
    expect(await readFile(join(lab.dir, INIT_FILES.consent), 'utf8')).toContain(POWER_CUT_WARNING)
    await consentTo({ databases: null })
    const { exitCode, stderr } = await run('--target eks')
    await consentTo({ databases: setup.name })
    expect(stderr).toContain(`does not name the database ${setup.name}`)
    expect(exitCode).toBe(3)
  })

  test('plan and doctor find nothing to refuse', async () => {
    const options = `--existing ${setup.name} --target eks`
    expect((await zonefall(`doctor ${options}`)).stdout).not.toMatch(
      /^problem +(permission|consent)/m,
    )
    const { exitCode, stdout } = await zonefall(`plan ${options}`)
    expect(stdout).toContain('power cut')
    expect(exitCode).toBe(0)
  })
})
