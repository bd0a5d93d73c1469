import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { randomLetters } from '../lib/base/std/ids.ts'
import { INSTALL_ROOT } from '../lib/base/std/installation.ts'
import { processesWithEnv } from '../lib/base/std/process-identity.ts'
import labConfig from '../vitest.lab.config.ts'

const HANGING = `
import { exec, execFile, execFileSync, execSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { promisify } from 'node:util'
import { test } from 'vitest'
import { $ } from 'zx/core'

const deaf = (name) => 'trap "" TERM; exec sleep 100 # ' + name
const withChild = (name) => 'sleep 100 & wait # ' + name
test('spawnSync', () => spawnSync('sh', ['-c', deaf('spawnSync')]))
test('execFileSync', () => execFileSync('sh', ['-c', deaf('execFileSync')], { encoding: 'utf8' }))
test('execSync', () => execSync(deaf('execSync')))
test('zxSync', () => $.sync\`exec sh -c \${deaf('zxSync')}\`)
test('spawn', () => once(spawn('sh', ['-c', deaf('spawn')]), 'exit'))
test('execFile', () => promisify(execFile)('sh', ['-c', withChild('execFile')]))
test('exec', () => promisify(exec)(withChild('exec')))
test('zx', () => $({ quiet: true })\`sh -c \${withChild('zx')}\`)
test('forking', () => once(spawn('sh', ['-c', 'while :; do sleep 100 & sleep 0.01; done # forking']), 'exit'))
test('own limit', { timeout: 20_000 }, () => spawnSync('sh', ['-c', deaf('own')], { timeout: 200 }))
test('left behind', { timeout: 20_000 }, () => void spawn('sh', ['-c', withChild('left')]))
`

test('a child that hangs is ended and named, however it was started', { timeout: 90_000 }, () => {
  const root = mkdtempSync(join(tmpdir(), 'zonefall-hanging-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  symlinkSync(join(INSTALL_ROOT, 'node_modules'), join(root, 'node_modules'))
  writeFileSync(join(root, 'hanging.test.js'), HANGING)
  const config = { test: { setupFiles: [join(INSTALL_ROOT, 'test/child-limits.ts')] } }
  writeFileSync(join(root, 'vitest.config.mjs'), `export default ${JSON.stringify(config)}`)
  const mark = randomLetters(12)

  const { stderr } = spawnSync(
    process.execPath,
    [
      'node_modules/vitest/vitest.mjs',
      ...'run --testTimeout=500 --reporter=default --reporter=json --outputFile=out.json'.split(
        ' ',
      ),
    ],
    { cwd: root, encoding: 'utf8', env: { ...process.env, HANGING_TEST: mark } },
  )

  const results: { title: string; status: string; failureMessages: string[] }[] = JSON.parse(
    readFileSync(join(root, 'out.json'), 'utf8'),
  ).testResults[0].assertionResults
  expect(results.map(({ status }) => status)).toEqual([
    ...Array.from({ length: 9 }, () => 'failed'),
    'passed',
    'passed',
  ])
  for (const { title, failureMessages } of results.slice(0, 9)) {
    expect(failureMessages.join('\n')).toMatch(new RegExp(`Ended .*sleep 100.* # ${title}\\b`))
  }
  expect(stderr).toContain('Ended with its test file: sh -c sleep 100 & wait # left')
  expect(processesWithEnv('HANGING_TEST', mark)).toEqual([])
})

test('the unit tests and every project of lab tests have these limits', () => {
  expect(globalThis.childWatch).toBeDefined()
  for (const project of labConfig.test?.projects ?? [undefined]) {
    expect(project).toMatchObject({
      test: { setupFiles: expect.arrayContaining(['test/child-limits.ts']) },
    })
  }
})
