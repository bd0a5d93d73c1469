import { spawnSync } from 'node:child_process'
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { checkSteps } from './steps.ts'

/** `.ci/run` in its own tree, where `npm` is a script that prints the text of the test. */
let root = ''
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'zonefall-ci-'))
  mkdirSync(join(root, '.ci'))
  mkdirSync(join(root, 'bin'))
  for (const file of ['.ci/run', '.ci/as-root']) {
    copyFileSync(join(import.meta.dirname, '../..', file), join(root, file))
  }
  program('id', 'echo 0')
})
afterEach(() => rmSync(root, { recursive: true, force: true }))

function program(name: string, script: string): void {
  writeFileSync(join(root, 'bin', name), `#!/bin/sh\n${script}`, { mode: 0o755 })
}

function run(
  test: string,
  check: string,
  install = '',
  parts: string[] = [],
): { code: number | null; lines: string[] } {
  const npm = [
    '#!/usr/bin/env bash',
    'echo "$SUDO$* CI=$CI" >> calls',
    'if read -r line; then echo "there is input"; fi',
    `case "$*" in ci) ${install || ':'} ;; test) ${test} ;; "run check"* | "run test:unit") ${check} ;; esac`,
  ]
  writeFileSync(join(root, 'bin/npm'), npm.join('\n'))
  chmodSync(join(root, 'bin/npm'), 0o755)
  const env = { ...process.env, PATH: `${join(root, 'bin')}:${process.env['PATH'] ?? ''}` }
  const { status, stdout } = spawnSync(join(root, '.ci/run'), parts, {
    cwd: tmpdir(),
    env,
    encoding: 'utf8',
    input: 'something\n',
    timeout: 20_000,
  })
  return { code: status, lines: stdout.trimEnd().split('\n') }
}

const GREEN = 'echo "5 passed, 0 failed, 0 unknown, 1 skipped"'
const CHECKED = 'echo "40 passed, 0 failed, 2 skipped"'
const REST = 'run check -- --only static --only slow'
const LAB = 'run check -- --only lab'

describe('.ci/run', () => {
  it('calls the two commands of the README and adds up what they counted', () => {
    const { code, lines } = run(GREEN, CHECKED)
    expect(lines.at(-1)).toBe('125 passed, 0 failed, 7 skipped')
    expect(code).toBe(0)
    expect(lines).not.toContain('there is input')
    expect(readFileSync(join(root, 'calls'), 'utf8').trim().split('\n')).toEqual(
      ['ci', 'test', 'run test:unit', 'run test-tools', REST, LAB].map((call) => `${call} CI=true`),
    )
  })

  it.each([
    ['nothing', '', '125 passed, 0 failed, 7 skipped'],
    ['a file', './node_modules/.cache', '125 passed, 1 failed, 7 skipped'],
  ])("takes a user's sudo only for the lab, and finds that root has left %s", (_, left, last) => {
    program('id', 'echo 1000')
    program('sudo', 'exec env -i SUDO="sudo " "$@"')
    program('find', `printf '${left}'`)
    expect(run(GREEN, CHECKED).lines.at(-1)).toBe(last)
    expect(readFileSync(join(root, 'calls'), 'utf8').replaceAll(' CI=true\n', ', ')).toBe(
      `ci, sudo test, run test:unit, sudo run test-tools, ${REST}, sudo ${LAB}, `,
    )
  })

  it.each([
    [
      'a failed scenario',
      'echo "4 passed, 1 failed, 0 unknown, 0 skipped"; exit 1',
      CHECKED,
      '124 passed, 1 failed, 6 skipped',
    ],
    [
      'an unknown verdict',
      'echo "4 passed, 0 failed, 2 unknown, 0 skipped"; exit 2',
      CHECKED,
      '124 passed, 2 failed, 6 skipped',
    ],
    ['something left behind', `${GREEN}; exit 4`, CHECKED, '125 passed, 1 failed, 7 skipped'],
    ['a test run that printed nothing', 'exit 5', CHECKED, '120 passed, 1 failed, 6 skipped'],
    [
      'a red check',
      GREEN,
      'echo "39 passed, 1 failed, 2 skipped"; exit 1',
      '122 passed, 3 failed, 7 skipped',
    ],
    ['a silent success', ':', ':', '0 passed, 4 failed, 0 skipped'],
    [
      'nothing but skips',
      'echo "0 passed, 0 failed, 0 unknown, 3 skipped"',
      'echo "0 passed, 0 failed, 1 skipped"',
      '0 passed, 0 failed, 6 skipped',
    ],
  ])('goes on to the end and is red with %s', (_, test, check, last) => {
    const { code, lines } = run(test, check)
    expect(lines.at(-1)).toBe(last)
    expect(code).toBe(1)
  })

  it('is red when npm ci fails, and says its counts all the same', () => {
    const { code, lines } = run(GREEN, CHECKED, 'exit 1')
    expect(lines.at(-1)).toBe('0 passed, 1 failed, 0 skipped')
    expect(code).toBe(1)
  })

  it.each([
    ['smoke', ['test']],
    ['unit', ['run test:unit', 'run test-tools', REST]],
    ['lab', ['run test-tools', LAB]],
  ])('runs only the part %s', (part, calls) => {
    expect(run(GREEN, CHECKED, '', [part]).code).toBe(0)
    expect(readFileSync(join(root, 'calls'), 'utf8').split(' CI=true\n')).toEqual([
      'ci',
      ...calls,
      '',
    ])
  })

  it('refuses an unknown part', () => {
    expect(run(GREEN, CHECKED, '', ['units']).code).toBe(2)
  })

  it('leaves out no step of npm run check', () => {
    const others = checkSteps([]).filter(({ group, onlyNamed }) => group !== 'static' && !onlyNamed)
    expect(others.map(({ name }) => name)).toEqual(['quick', 'slow', 'lab'])
  })

  it('counts the last line only', () => {
    const { lines } = run(
      `echo "9 passed, 9 failed, 9 unknown, 9 skipped"; ${GREEN}; echo bye`,
      CHECKED,
    )
    expect(lines.at(-1)).toBe('125 passed, 0 failed, 7 skipped')
  })
})
