import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx/core'
import type { Finding } from './finding.ts'

test('the doctor says what the lab itself finds missing on this machine', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'zonefall-doctor-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const { stdout } = await $({
    env: { PATH: '/nowhere', HOME: folder, ZONEFALL_LAB_CACHE: 'none' },
    quiet: true,
    nothrow: true,
  })`${process.execPath} ${join(import.meta.dirname, '../main.ts')} doctor --json`
  expect(JSON.parse(stdout)).toContainEqual({
    check: 'programs',
    state: 'note',
    text: expect.stringMatching(/apt-get: mmdebstrap.*into its cache: micromamba .*, Go .*Maven/),
  })
})

test('the doctor names what works on a machine that has no lab', async () => {
  const other = "data:text/javascript,Object.defineProperty(process,'arch',{value:'riscv64'})"
  const { exitCode, stdout } = await $({
    env: { ...process.env, NODE_OPTIONS: `--import=${other}` },
    quiet: true,
    nothrow: true,
  })`${process.execPath} ${join(import.meta.dirname, '../main.ts')} doctor --json`
  expect(exitCode).toBe(3)
  expect(JSON.parse(stdout)).toContainEqual({
    check: 'system',
    state: 'problem',
    text: 'the lab needs x86-64 or arm64, this is riscv64',
    todo: expect.stringContaining('--target eks'),
  })
})

test.for([
  ['1.33', ['The lab has no Kubernetes 1.33 for arm64.']],
  ['1.36', []],
] as const)('the doctor on arm64, with Kubernetes %s in the settings', async ([version, texts]) => {
  const folder = await mkdtemp(join(tmpdir(), 'zonefall-doctor-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  await writeFile(join(folder, 'zonefall.config.ts'), `export default { kubernetes: '${version}' }`)
  const arm = "data:text/javascript,Object.defineProperty(process,'arch',{value:'arm64'})"
  const { stdout } = await $({
    cwd: folder,
    env: { ...process.env, NODE_OPTIONS: `--import=${arm}` },
    quiet: true,
    nothrow: true,
  })`${process.execPath} ${join(import.meta.dirname, '../main.ts')} doctor --json`
  const findings: Finding[] = JSON.parse(stdout)
  const ofVersion = findings.filter(({ check }) => check === 'kubernetes')
  expect(ofVersion).toMatchObject(texts.map((text) => ({ state: 'problem', text })))
})
