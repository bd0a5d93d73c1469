import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { processTable } from '../../lib/base/std/process-table.ts'
import * as progress from './progress.ts'
import { runStep } from './run-step.ts'
import { type CheckStep, checkSteps } from './steps.ts'
import { whyNoLab } from './unfit-host.ts'

let root = ''
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'zonefall-step-'))
})
afterEach(() => rmSync(root, { recursive: true, force: true }))

const never = new AbortController().signal
const step = (script: string, rest: Partial<CheckStep> = {}): CheckStep => ({
  name: 'one',
  about: 'a step of a test',
  command: ['node', '-e', script, '--'],
  counts: 'step',
  limitMs: 20_000,
  ...rest,
})
const writesCounts = (statuses: readonly string[]): string => {
  const assertionResults = statuses.map((status) => ({ fullName: 't', status }))
  const file = { name: 'f', status: 'passed', message: '', assertionResults }
  const json = JSON.stringify({ success: true, testResults: [file] })
  return `require('fs').writeFileSync('reports/check/one.json', ${JSON.stringify(json)});`
}

describe('runStep', () => {
  it('counts a command that succeeds, and keeps its output', async () => {
    const result = await runStep(root, step('console.log("out"); console.error("err")'), never)
    expect(result).toMatchObject({ counts: { passed: 1, failed: 0, skipped: 0 }, tail: [] })
    expect(readFileSync(join(root, result.log), 'utf8')).toBe('out\nerr\n')
  })

  it('shows the end of the output of one that fails', async () => {
    const script = 'for (let i = 0; i < 300; i++) console.log("line " + i); process.exitCode = 3'
    const { counts, tail } = await runStep(root, step(script), never)
    expect(counts).toEqual({ passed: 0, failed: 1, skipped: 0 })
    expect(tail).toHaveLength(80)
    expect(tail.at(-1)).toBe('line 299')
  })

  it('skips with the reason', async () => {
    const result = await runStep(root, step('', { skip: () => 'needs root' }), never)
    expect(result).toMatchObject({ counts: { passed: 0, skipped: 1 }, reason: 'needs root' })
  })

  it.each([
    ['its tests', writesCounts(['passed', 'passed', 'skipped']), [2, 0, 1]],
    ['no test at all as a failure', writesCounts([]), [0, 1, 0]],
    ['only skipped tests as a failure', writesCounts(['skipped']), [0, 1, 1]],
    ['a runner that broke as a failure', 'process.exit(0)', [0, 1, 0]],
    ['an error beside the tests', `${writesCounts(['passed'])} process.exit(1)`, [1, 1, 0]],
  ] as const)('of vitest counts %s', async (_, script, [passed, failed, skipped]) => {
    const { counts } = await runStep(root, step(script, { counts: 'vitest' }), never)
    expect(counts).toEqual({ passed, failed, skipped })
  })

  it('does not count what an earlier run has left', async () => {
    await runStep(root, step(writesCounts(['passed']), { counts: 'vitest' }), never)
    const { counts } = await runStep(root, step('', { counts: 'vitest' }), never)
    expect(counts).toEqual({ passed: 0, failed: 1, skipped: 0 })
  })

  it('stops a step and its children when its time is over', async () => {
    const child = `setInterval(() => require('fs').writeFileSync('alive', String(Date.now())), 20)`
    const script = `require('child_process').spawn(process.execPath, ['-e', ${JSON.stringify(child)}]);
      setInterval(() => {}, 1000)`
    const result = await runStep(root, step(script, { limitMs: 600 }), never)
    expect(result.counts.failed).toBe(1)
    expect(result).toMatchObject({
      reason: expect.stringMatching(/^not done after/),
      wasCutOff: true,
    })
    await delay(100)
    rmSync(join(root, 'alive'), { force: true })
    await delay(200)
    expect(existsSync(join(root, 'alive'))).toBe(false)
  })

  it('lets a step go on while it prints, and stops it once it is silent', async () => {
    const script = `let n = 0; setInterval(() => n < 40 && console.log(++n), 100)`
    const result = await runStep(root, step(script, { limitMs: 3000, limitsSilence: true }), never)
    expect(result.reason).toMatch(/^no progress for/)
    expect(result.tail.at(-1)).toBe('40')
  })

  it.each([
    ['a silent tool', 'step', undefined],
    ['no silent tests', 'vitest', true],
  ] as const)('lets %s go on while processes compute', async (_, counts, wasCutOff) => {
    let looks = 0
    using _times = vi.spyOn(progress, 'processorTimes').mockImplementation(() => `${++looks}`)
    const silent = step('setTimeout(() => {}, 1500)', { counts, limitMs: 100, limitsSilence: true })
    expect((await runStep(root, silent, never)).wasCutOff).toBe(wasCutOff)
  })

  it('shows how far vitest is, and keeps its counts if it is stopped', async () => {
    const tests = `test('a', () => {}); test('b', () => { throw 1 }); test('c', () => {})
      test('hangs', () => new Promise(() => {}), 0)`
    writeFileSync(join(root, 'one.test.js'), tests)
    const vitest = join(import.meta.dirname, '../../node_modules/vitest/vitest.mjs')
    const command = [process.execPath, vitest, 'run', '--globals'] as const
    const stop = new AbortController()
    const running = step('', { command, counts: 'vitest', limitMs: 120_000 })
    const { counts } = await runStep(root, running, stop.signal, undefined, (text) => {
      if (text === '0 of 1 files, 2 tests passed, 1 failed') stop.abort()
    })
    expect(stop.signal.aborted).toBe(true)
    expect(counts).toEqual({ passed: 2, failed: 2, skipped: 0 })
  }, 150_000)

  it('ends a daemon that a step leaves behind in a session of its own', async () => {
    const script = `const daemon = require('child_process').spawn('sleep', ['100'], { detached: true, stdio: 'ignore' })
      daemon.unref(); console.log(daemon.pid)`
    const { counts, log } = await runStep(root, step(script), never)
    expect(counts.passed).toBe(1)
    const pid = Number(readFileSync(join(root, log), 'utf8'))
    expect(pid).toBeGreaterThan(1)
    expect(processTable.status(pid)?.isZombie ?? true).toBe(true)
  })

  it('ends when it is interrupted', async () => {
    const stop = new AbortController()
    const running = runStep(root, step('setInterval(() => {}, 1000)'), stop.signal)
    stop.abort()
    expect(await running).toMatchObject({ counts: { failed: 1 }, reason: 'interrupted' })
  })

  it('says what to do when the program is missing', async () => {
    const result = await runStep(root, step('', { command: ['zonefall-no-such-program'] }), never)
    expect(result.counts.failed).toBe(1)
    expect(result.reason).toMatch(/could not be started \(run npm ci\)/)
  })
})

it('skips only the tests on the lab, and only on a host that can have none', () => {
  const skipped = checkSteps(['a.lab.test.ts']).filter(({ skip }) => skip?.() !== undefined)
  expect(skipped.map(({ name }) => name)).toEqual(whyNoLab() ? ['lab', 'sabotage'] : [])
})

it('stops no step of the check while it makes progress', () => {
  expect(checkSteps([]).filter(({ limitsSilence }) => !limitsSilence)).toEqual([])
})

it('sees that a group of processes computes', { timeout: 300_000 }, async () => {
  const child = spawn('sh', ['-c', 'while :; do :; done'], { detached: true })
  onTestFinished(() => void child.kill())
  const times = (): string => progress.processorTimes(child.pid ?? 0)
  const first = times()
  await expect.poll(times, { timeout: 290_000, interval: 500 }).not.toBe(first)
  expect(progress.processorTimes(-1)).toBe('')
})

it('runs no lab test when none is chosen', () => {
  expect(
    checkSteps([])
      .find(({ name }) => name === 'lab')
      ?.skip?.(),
  ).toBe('no lab test is chosen')
})

it.for([
  ['docs/new.md', ['format', 'docs']],
  ['contributing/extend.md', ['format', 'docs', 'recipes']],
  ['lib/new.ts', ['format', 'lint', 'types', 'imports', 'shipped', 'docs', 'recipes']],
] as const)('checks a change of %s that reaches no test with %j', ([file, names]) => {
  const steps = checkSteps([], { changed: [file], unitFiles: [] })
  const running = steps.filter(({ skip, onlyNamed }) => !onlyNamed && skip?.() === undefined)
  expect(running.map(({ name }) => name)).toEqual(names)
})
