import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { findRun } from './read-run.ts'

const reports = mkdtempSync(join(tmpdir(), 'zonefall-find-run-'))
afterAll(() => rmSync(reports, { recursive: true }))
const run = join(reports, '20260101-000000-abcd')
mkdirSync(run)
writeFileSync(join(run, 'run.json'), '{}')

test.for([
  ['its id', '20260101-000000-abcd'],
  ['the beginning of its id', '202601'],
  ['its full path', run],
  ['the path that a shell completes', `${relative('.', run)}/`],
])('finds a run by %s', async ([, name]) => {
  expect(await findRun(reports, name)).toBe(run)
})

test('takes no run for one of the same name in another folder', async () => {
  await expect(findRun(reports, 'other/20260101-000000-abcd')).rejects.toThrow('There is no run')
})
