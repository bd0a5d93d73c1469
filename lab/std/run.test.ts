import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { run, runWithin } from './run.ts'

it('passes each value on as one argument, whatever is in it', async () => {
  const values = ['two words', '', "$HOME 'and' `id`", 'line\nline']
  expect(await run`printf ${'<%s>'} ${values} ${7}`).toBe(`<${values.join('><')}><7>`)
})

it("gives a command none of the user's variables", async () => {
  vi.stubEnv('https_proxy', 'http://127.0.0.1:1')
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(await run`env`).not.toContain('https_proxy')
  expect(await runWithin(20_000, process.env)`printenv https_proxy`).toBe('http://127.0.0.1:1')
})

it('says which command failed, and why', async () => {
  await expect(run`ls /no/such`).rejects.toThrow(/^ls \/no\/such: ls: .*No such file/)
  await expect(run`sh -c ${'exit 3'}`).rejects.toThrow(/: exit code 3$/)
})

it('ends a command that takes too long, with all that it started and is just starting', async () => {
  const slow = runWithin(
    200,
  )`trap 'exit 0' TERM; while true; do sleep 61.${process.pid} & sleep 0.01; done`
  await expect(slow).rejects.toThrow(/took longer than 0.2 s$/)
  await expect(run`pgrep --full ${`sleep 61.${process.pid}$`}`).rejects.toThrow('exit code 1')
})

it('does not run ~/.bashrc, also when no shell started this process', async () => {
  const home = await mkdtemp(join(tmpdir(), 'zonefall-home-'))
  await writeFile(join(home, '.bashrc'), 'echo from .bashrc')
  vi.stubEnv('HOME', home)
  vi.stubEnv('SHLVL', undefined)
  try {
    expect(await runWithin(20_000, process.env)`echo only this`).toBe('only this')
  } finally {
    vi.unstubAllEnvs()
    await rm(home, { recursive: true })
  }
})
