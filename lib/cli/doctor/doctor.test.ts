import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx/core'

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
