import { cp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { RunOptions } from '../../base/model/run-options.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { chooseRun, type RunRequest } from './choose-run.ts'

const KILLED = join(INSTALL_ROOT, 'test/releases/released/7720c731/killed')
const released = JSON.parse(await readFile(join(KILLED, 'run.json'), 'utf8'))

/** Resumes a released run that was killed, as if it had had these options. */
async function resume(earlier: Partial<RunOptions>, request: Partial<RunRequest>) {
  await using out = await mkdtempDisposable(join(tmpdir(), 'zonefall-resume-'))
  const dir = join(out.path, released.runId)
  await cp(KILLED, dir, { recursive: true })
  const options = { ...released.options, ...earlier }
  await writeFile(join(dir, 'run.json'), JSON.stringify({ ...released, options }))
  const place = { target: 'kubeconfig', context: 'test', out: out.path } as const
  return await chooseRun(released.selected, { ...place, filters: [], resume: true, ...request })
}

test('a resumed run inherits the options, except its time limit', async () => {
  const { selected, options } = await resume(
    { quick: true, holdMs: 5, require: ['a'], timeLimitMs: 9 },
    { hold: 5, parallel: 2 },
  )
  expect(selected.map(({ id }) => id)).toEqual(['demo/stuck/this-one-never-ends'])
  expect(options).toMatchObject({ quick: true, holdMs: 5, require: ['a'], parallel: 2 })
  expect(options).not.toHaveProperty('timeLimitMs')
})

test.for<[string, Partial<RunOptions>, Partial<RunRequest>]>([
  ['--quick', {}, { quick: true }],
  ['--hold', { holdMs: 5 }, { hold: 6 }],
  ['--keep-going', {}, { keepGoing: true }],
  ['--seed', {}, { seed: 'other' }],
  ['the scenarios', {}, { filters: ['demo/good'] }],
  ['the goals', {}, { settings: { goals: { rpo: '1h' } } }],
  ['the settings for the clients', {}, { settings: { databases: { demo: { writesTo: 'a' } } } }],
  ['the manifests', {}, { manifests: { etcd: join(INSTALL_ROOT, 'manifests/etcd') } }],
  ['the running database', { existingAsked: 'shop/a' }, { existing: 'shop/b' }],
  ['the operators', { operators: ['1 of a'] }, {}],
  ['the planted defect', { sabotage: 'a' }, {}],
])('a resumed run may not differ in %s', async ([what, earlier, request]) => {
  await expect(resume(earlier, request)).rejects.toThrow(`would differ in ${what}.`)
})
