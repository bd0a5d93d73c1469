import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { RunSummary } from '../../lib/base/model/summary.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { type EksBench, startEksBench } from '../benches/eks-bench.ts'

/** The faults of nodes with notice and of lost disks, on the lab as EKS with the roles and the consent of `init`. */
let bench: EksBench
let on: readonly string[] = []

beforeAll(async () => {
  const flags = ['--images', 'valkey,mysql']
  bench = await startEksBench('post-mortems', { namespace: 'zonefall-runs', flags })
  on = ['--target', 'eks', '--context', bench.context]
  await bench.zonefall('init', '--context', bench.context)
  await bench.apply('zonefall-consent.yaml')
  await cp(join(import.meta.dirname, 'scenarios'), join(bench.dir, 'scenarios'), {
    recursive: true,
  })
})
afterAll(() => bench[Symbol.asyncDispose]())

async function run(file: string) {
  const { stdout, stderr } = await bench.zonefall('run', file, ...on)
  console.log(stdout, stderr)
  const text = await readFile(join(bench.dir, 'reports/latest/report.json'), 'utf8')
  const { results, leaks, undoErrors }: RunSummary = JSON.parse(text)
  expect([...leaks, ...undoErrors]).toEqual([])
  return Object.fromEntries(results.map((one) => [one.id, one.reason ?? one.outcome]))
}

test('a database that is built for them passes', async () => {
  expect(await run('valkey/survived')).toEqual({
    'valkey/survived/notice': 'pass',
    'valkey/survived/drain-and-disks': 'pass',
  })
})

test('a disruption budget that keeps a server on its node fails a drain and a notice', async () => {
  expect(await run('valkey/blocked')).toEqual({
    'valkey/blocked/drain': expect.stringContaining('valkey-2 was not evicted from node'),
    'valkey/blocked/notice': expect.stringMatching(/valkey-2 had not stopped.*disruption budget/),
  })
})

test('a primary that returns without its latest data fails', async () => {
  expect(await run('mysql/forgetful')).toEqual({
    'mysql/forgetful/lose-volume': expect.stringContaining('to have a length of 1'),
    'mysql/forgetful/restore-volume': expect.stringContaining('to have a length of 1'),
  })
})

test('after a crash, the clean-up leaves nothing, and the node with notice lives on', async () => {
  const nodes = async () => (await bench.owner.core.listNode()).items
  const before = (await nodes()).map(({ spec }) => [spec?.providerID, undefined])
  const main = join(INSTALL_ROOT, 'lib/cli/main.ts')
  const child = spawn(process.execPath, [main, 'run', 'valkey/killed', ...on], {
    cwd: bench.dir,
    env: { ...process.env, ...bench.env },
    stdio: 'inherit',
  })
  await expect
    .poll(async () => (await nodes()).filter(({ spec }) => spec?.unschedulable), {
      timeout: 300_000,
      interval: 1000,
    })
    .toHaveLength(2)
  child.kill('SIGKILL')
  await once(child, 'exit')

  expect(await bench.zonefall('cleanup', ...on)).toMatchObject({ code: 0 })
  expect(await bench.zonefall('cleanup', '--audit', ...on)).toMatchObject({ code: 0 })
  expect((await nodes()).map(({ spec }) => [spec?.providerID, spec?.unschedulable])).toEqual(before)
  expect((await bench.owner.core.listPersistentVolume()).items).toEqual([])
})
