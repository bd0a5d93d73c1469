import { cp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { RunOptions } from '../../../base/model/run-options.ts'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'
import { mergeRuns } from './merge.ts'

const RELEASED = join(INSTALL_ROOT, 'test/releases/released/00debaa2/finished')
const released = JSON.parse(await readFile(join(RELEASED, 'run.json'), 'utf8'))
const [setup] = released.selected[0].id.split('/')

/** Merges copies of a released run, each with these options. */
async function merge(...changes: readonly Partial<RunOptions>[]) {
  await using out = await mkdtempDisposable(join(tmpdir(), 'zonefall-merge-'))
  const dirs = changes.map((_, at) => join(out.path, `run-${at}`))
  for (const [at, dir] of dirs.entries()) {
    await cp(RELEASED, dir, { recursive: true })
    const runId = `run-${at}`
    const options = { ...released.options, ...changes[at] }
    await writeFile(join(dir, 'run.json'), JSON.stringify({ ...released, runId, options }))
    const report = await readFile(join(dir, 'report.json'), 'utf8')
    await writeFile(join(dir, 'report.json'), report.replaceAll(released.runId, runId))
  }
  return await mergeRuns(dirs)
}

test.for<[string, Partial<RunOptions>, Partial<RunOptions>]>([
  ['--existing', { existingAsked: 'shop/orders' }, { existingAsked: 'shop/payments' }],
  ['--existing', {}, { existingAsked: 'shop/payments' }],
  ['--unkind', {}, { unkind: true }],
  ['--hold', { holdMs: 1 }, { holdMs: 2 }],
  ['the manifests', { manifestsDigest: 'a' }, { manifestsDigest: 'b' }],
  ['the operators', { operators: ['1 of a'] }, { operators: ['2 of a'] }],
  ['the settings for the clients', {}, { access: { [setup]: { writesTo: 'other' } } }],
])('runs that differ in %s are not merged', async ([what, one, other]) => {
  await expect(merge(one, one, other)).rejects.toThrow(`run-0 and run-2 differ in ${what}.`)
})

test('runs are merged if their differences change no result', async () => {
  const other = { parallel: 2, timeLimitMs: 5, access: { untested: { writesTo: 'other' } } }
  expect((await merge({}, other)).parts).toHaveLength(2)
})
