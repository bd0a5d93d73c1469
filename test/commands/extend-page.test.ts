import { spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'

const ROOT = join(import.meta.dirname, '../..')
const PAGE = readFileSync(join(ROOT, 'contributing/extend.md'), 'utf8')
let copy = ''

/** A copy of the project in which every recipe of the page was followed. */
beforeAll(() => {
  copy = mkdtempSync(join(tmpdir(), 'zonefall-extend-'))
  for (const name of [
    'lib',
    'lab',
    'fixtures',
    'test',
    'tools',
    'scenarios',
    'manifests',
    'package.json',
    'tsconfig.json',
    'vitest.config.ts',
    'vitest.lab.config.ts',
  ]) {
    cpSync(join(ROOT, name), join(copy, name), { recursive: true })
  }
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'))
  for (const [, kind, file = '', text = ''] of PAGE.matchAll(
    /^```(ts|diff) file=(\S+)\n(.*?)^```/gms,
  )) {
    const path = join(copy, file)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, kind === 'ts' ? text : patched(readFileSync(path, 'utf8'), text))
  }
})
afterAll(() => rmSync(copy, { recursive: true }))

/** Puts the lines with a `+` where the lines before them are. */
function patched(source: string, patch: string): string {
  const lines = patch.trimEnd().split('\n')
  const there = lines.filter((line) => !line.startsWith('+')).map((line) => line.slice(1))
  const anchor = there.join('\n')
  expect(source.split(anchor)).toHaveLength(2)
  return source.replace(anchor, () => lines.map((line) => line.slice(1)).join('\n'))
}

function node(...args: readonly string[]): string {
  const { status, error, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: copy,
    encoding: 'utf8',
    // vitest can't time out a test that blocks.
    timeout: 180_000,
    killSignal: 'SIGKILL',
  })
  expect(error).toBeUndefined()
  expect([status, status === 0 ? '' : stdout + stderr]).toEqual([0, ''])
  return stdout
}

test('the compiler takes the recipes', () => {
  expect(node('node_modules/typescript/bin/tsc', '-p', '.')).toBe('')
}, 180_000)

test('the scenarios are listed, with the fault and the database', () => {
  const listed = node('lib/cli/main.ts', 'list', 'cassandra/restart', 'keydb/each-zone')
  expect(listed).toContain('cassandra/restart/evict')
  expect(listed).toContain('keydb/each-zone/outage-1')
})

test("the matcher's cases pass", () => {
  const args = ['run', 'test/matchers/table.test.ts', '-t', 'toHaveAtMostInAZone|every public']
  expect(node('node_modules/vitest/vitest.mjs', ...args)).toContain('4 passed')
}, 120_000)

test('the test of the EC2 action passes', () => {
  const file = 'lab/ec2/network/describe-account-attributes.test.ts'
  expect(node('node_modules/vitest/vitest.mjs', 'run', file)).toContain('1 passed')
}, 60_000)
