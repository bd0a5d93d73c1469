import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { environmentOf, procTable, psTable } from './process-table.ts'

test.for([
  ['/proc', procTable],
  ['ps', psTable],
] as const)('%s shows a process until it ends', async ([, table]) => {
  const folder = `/läufe (${process.pid})/run 1`
  const child = spawn('sleep', ['600'], { env: { RUN: folder, ...process.env }, detached: true })
  onTestFinished(() => void child.kill())
  await once(child, 'spawn')
  const { pid = 0 } = child
  expect(table.status(pid)).toEqual({
    start: expect.stringMatching(/^\S+$/),
    group: pid,
    isZombie: false,
  })
  expect(table.withEnv(`RUN=${folder}`)).toEqual([pid])
  expect(table.withEnv(`RUN=${folder.slice(0, -2)}`)).toEqual([])
  child.kill()
  await once(child, 'exit')
  expect(table.status(pid)).toBeUndefined()
})

test('a process that has only just begun shows its environment', () => {
  const env = { PATH: process.env['PATH'], RUN: 'new' }
  const missed = Array.from({ length: 300 }).filter(() => {
    const child = spawn('sleep', ['600'], { env, stdio: 'ignore' })
    const entries = environmentOf(child.pid ?? 0)
    child.kill('SIGKILL')
    return !entries.includes('RUN=new')
  })
  expect(missed).toHaveLength(0)
})
