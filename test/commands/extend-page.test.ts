import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { afterAll, expect, test } from 'vitest'
import { followRecipes } from '../../tools/check/follow-recipes.ts'

const copy = followRecipes()
afterAll(() => rmSync(copy, { recursive: true }))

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
