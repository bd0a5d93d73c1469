import { execFileSync } from 'node:child_process'
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { changeSince } from './git.ts'
import { labTests, NOT_IN_CI, ON_DEMAND, SECONDS, secondsInPairs } from './lab-tests.ts'
import { LAB_BUDGET_SECONDS, selectionLines, selectLabTests } from './select.ts'
import { SUITES } from './suites.ts'

const TESTS = labTests(INSTALL_ROOT)
const CRASH = 'test/crash/crash.lab.test.ts'
const TRIAL = 'test/verdicts/lost-writes.lab.test.ts'
const chosenFor = (...changed: string[]) =>
  selectLabTests(changed, TESTS).chosen.map(({ file }) => file)

describe('the lab tests of a change', () => {
  test('documents and unit tests select none', () => {
    const changed = [
      'docs/start/eks.md',
      'docs/report.png',
      'README.md',
      'lib/runner/undo/kinds.test.ts',
    ]
    expect(selectLabTests(changed, TESTS)).toEqual({ chosen: [], left: [], unknown: [] })
  })

  test('the undo selects its own tests and the crash test, and a checker the failing trial', () => {
    expect(chosenFor('lib/runner/undo/kinds.ts')).toEqual(
      expect.arrayContaining([CRASH, 'lib/runner/undo/undo.lab.test.ts']),
    )
    expect(chosenFor('lib/runner/undo/kinds.ts')).not.toContain(TRIAL)
    expect(chosenFor('lib/verdict/checkers/durability.ts')).toContain(TRIAL)
  })

  test.for(['lib/new/thing.ts', 'new.config.ts'])('%s has no row, and affects all', (path) => {
    const selection = selectLabTests([path], TESTS)
    expect(selection.chosen.length + selection.left.length).toBe(TESTS.length)
    expect(chosenFor(path)).toEqual(expect.arrayContaining([CRASH, TRIAL]))
    expect(selectionLines(selection)[0]).toContain(`no row for ${path}`)
  })

  test('the budget holds, and every test beyond it is named with who runs it', () => {
    const selection = selectLabTests(['lib/base/std/poll.ts', 'lab/ec2/x.ts'], TESTS)
    expect(secondsInPairs(selection.chosen)).toBeLessThanOrEqual(LAB_BUDGET_SECONDS)
    const text = selectionLines(selection).join('\n')
    for (const { file } of TESTS) expect(text).toContain(`  ${file} (`)
    expect(text).toContain(`${TRIAL} (lib/base/std/ changed)`)
    expect(text).toMatch(/left to the release check:\n( {2}.*\n)* {2}tools\/package/)
    expect(text).toMatch(/only with npm run long -- FILE:\n( {2}.*\n)* {2}test\/on-call/)
  })

  test('a changed test runs whatever the budget is, unless it is a long one', () => {
    const long = 'test/runs/faults.long.lab.test.ts'
    expect(selectLabTests([CRASH, long], TESTS, 0)).toMatchObject({
      chosen: [{ file: CRASH }],
      left: [{ file: long }],
    })
  })
})

describe('the tables', () => {
  const files = execFileSync('git', ['ls-files'], { cwd: INSTALL_ROOT, encoding: 'utf8' })
    .trim()
    .split('\n')

  test('every folder has a row', () => {
    expect(selectLabTests(files, []).unknown).toEqual([])
  })

  test('a change in some folder runs each lab test, or names it if it is a long one', () => {
    const folders = new Set(files.map((file) => file.replace(/[^/]*$/, 'source.ts')))
    const reached = [...folders]
      .map((path) => selectLabTests([path], TESTS))
      .flatMap(({ chosen, left }) => [
        ...chosen,
        ...left.filter(({ file }) => file.includes('.long.')),
      ])
    expect(new Set(reached.map(({ file }) => file))).toEqual(new Set(TESTS.map(({ file }) => file)))
  })

  test('they name only tests that exist', () => {
    const named = [
      ...Object.values(SUITES).flat(),
      ...Object.keys({ ...NOT_IN_CI, ...ON_DEMAND, ...SECONDS }),
    ]
    expect(named.filter((start) => !TESTS.some(({ file }) => file.startsWith(start)))).toEqual([])
  })

  test('CI has a failing trial, a crash, the guards, EKS and the pins of the releases', () => {
    expect(TESTS.filter(({ tier }) => tier === 'ci').map(({ file }) => file)).toEqual(
      expect.arrayContaining([
        TRIAL,
        CRASH,
        'lib/runner/preflight/preflight.lab.test.ts',
        'test/runs/existing-guards.lab.test.ts',
        'test/commands/eks.lab.test.ts',
        'test/releases/released.lab.test.ts',
      ]),
    )
  })
})

test('a change is what differs from the upstream or a named commit, committed or not', () => {
  const root = mkdtempSync(join(tmpdir(), 'zonefall-change-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.com', ...args], {
      cwd: root,
      stdio: 'pipe',
    })
  const commit = (...names: string[]) => {
    for (const name of names) writeFileSync(join(root, name), name)
    git('add', '.')
    git('commit', '--no-gpg-sign', '-m', 'more')
  }
  git('init', '-b', 'trunk')
  commit('edited', 'renamed', 'same')
  expect(() => changeSince(root)).toThrow('Name a base')
  git('branch', '--track', 'work', 'trunk')
  commit('only-upstream')
  git('switch', 'work')
  commit('committed')
  writeFileSync(join(root, 'edited'), 'other')
  renameSync(join(root, 'renamed'), join(root, 'new näme'))

  expect(changeSince(root)).toEqual({
    base: '@{upstream}',
    files: ['committed', 'edited', 'new näme', 'renamed'],
  })
  expect(changeSince(root, 'HEAD').files).toEqual(['edited', 'new näme', 'renamed'])
  expect(() => changeSince(root, 'mian')).toThrow('Git knows no commit mian')
})
