/** What a user types in the guest. Each step returns what it saw. */
import { existsSync } from 'node:fs'
import { cp, writeFile } from 'node:fs/promises'
import { $ } from 'zx/core'
import { run } from '../../lab/std/run.ts'
import { BASE_IMAGE_FILE, CHECKOUT, PACKAGE, PROJECT } from './guest-files.ts'

export type Seen = Promise<Record<string, unknown>>

const ZONEFALL = [process.execPath, `${PACKAGE}/lib/cli/bin.js`]

const CONFIG = `export default { databases: { orders: { manifests: './deploy' } } }\n`

const SHORT_SCENARIO = `import { scenario } from '../../fixtures/index.ts'

scenario('up', { title: 'the database has a primary' }, async ({ database, expect }) => {
  expect((await database.primary()).zone).toMatch(/^us-east-1/)
})
`

export async function runFirstScenarios(): Seen {
  await makeProject()
  await $({ cwd: PROJECT, verbose: true })`${ZONEFALL} init`
  return type(PROJECT, [...ZONEFALL, 'run', 'orders/faults', '--timers', 'short'])
}

export async function runOutage(): Seen {
  await makeProject()
  return type(PROJECT, [
    ...ZONEFALL,
    'run',
    'orders/each-zone/outage-1',
    '--quick',
    '--timers',
    'short',
  ])
}

export async function runInContainer(): Seen {
  // Without a network, npm installs from the image's cache, and the image's own Node must do.
  const settings = ['offline', 'ignore_scripts'].map(
    (name) => `--change=ENV npm_config_${name}=true`,
  )
  await $`docker import ${settings} ${BASE_IMAGE_FILE} base`
  // The volume then has the built lab.
  await run`docker volume create --opt type=none --opt o=bind --opt device=/root zonefall`
  // Docker no longer loads this module since 27.3.
  await run`modprobe --remove br_netfilter`
  await writeFile(`${CHECKOUT}/scenarios/etcd/short.scenario.ts`, SHORT_SCENARIO)
  const hadModule = existsSync('/sys/module/br_netfilter')
  const seen = await type(CHECKOUT, [
    'env',
    'BASE_IMAGE=base',
    'npm',
    'run',
    'container',
    '--',
    'etcd/short',
  ])
  return { ...seen, hadModule, cgroups: await run`docker info --format ${'{{.CgroupVersion}}'}` }
}

export function runDefaultInContainer(): Seen {
  return type(CHECKOUT, ['npm', 'run', 'container'])
}

async function makeProject(): Promise<void> {
  await cp(`${PACKAGE}/manifests/etcd`, `${PROJECT}/deploy`, { recursive: true })
  await writeFile(`${PROJECT}/package.json`, '{ "name": "shop", "type": "module" }')
  await writeFile(`${PROJECT}/zonefall.config.ts`, CONFIG)
}

async function type(cwd: string, command: readonly string[]): Seen {
  const { exitCode, stdall } = await $({ cwd, verbose: true, nothrow: true })`${command}`
  return { exitCode, output: stdall }
}
