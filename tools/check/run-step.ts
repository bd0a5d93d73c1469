import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, statSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { formatDuration } from '../../lib/base/std/text.ts'
import { randomLetters, slug } from '../../lib/base/std/ids.ts'
import { compileCacheFolder } from '../../lib/base/std/installation.ts'
import { messageOf } from '../../lib/base/std/message-of.ts'
import { processesWithEnv } from '../../lib/base/std/process-identity.ts'
import { processTable } from '../../lib/base/std/process-table.ts'
import { sendSignal } from '../../lib/base/std/send-signal.ts'
import { type Counts, NONE, readVitestCounts } from './counts.ts'
import {
  describeProgress,
  processorTimes,
  type Progress,
  PROGRESS_VARIABLE,
  readProgress,
} from './progress.ts'
import type { CheckStep } from './steps.ts'

/** The result of a step. */
export interface StepResult {
  readonly counts: Counts
  readonly durationMs: number
  /** The reason why it was skipped, or why it failed without a result of its own. */
  readonly reason?: string
  /** Set if its time limit or a signal ended it. */
  readonly wasCutOff?: true
  /** Names of single tests that were skipped. */
  readonly skippedTests: readonly string[]
  /** The end of its output, when it failed. */
  readonly tail: readonly string[]
  /** The file with its whole output, from the project's root. */
  readonly log: string
}

type Ended = Pick<StepResult, 'reason' | 'wasCutOff'> & { readonly code: number | null }

/** The paths of what a step writes while it runs. */
interface StepFiles {
  readonly log: string
  readonly progress: string
}

const TAIL_LINES = 80
const STOP_MS = 10_000
const PROGRESS_MS = 1000
const PROGRESS_REPORTER = join(import.meta.dirname, 'progress-reporter.ts')

/**
 * Runs one step, with its output in `<folder>/<step>.log`. When the signal is aborted, or the time is
 * over, its processes are asked to end and later killed. So are those that it leaves behind.
 *
 * @param onProgress gets each second how far its tests are, if it has any
 */
export async function runStep(
  root: string,
  step: CheckStep,
  signal: AbortSignal,
  folder = 'reports/check',
  onProgress?: (text: string | undefined) => void,
): Promise<StepResult> {
  const stem = join(folder, slug(step.name, 200))
  const log = `${stem}.log`
  const skipped = step.skip?.()
  if (skipped !== undefined) {
    const counts = { ...NONE, skipped: 1 }
    return { counts, durationMs: 0, reason: skipped, skippedTests: [], tail: [], log }
  }
  const json = join(root, `${stem}.json`)
  const progress = join(root, `${stem}.progress`)
  mkdirSync(join(root, folder), { recursive: true })
  // The counts of an earlier run must not be taken for this one's.
  for (const file of [json, progress]) rmSync(file, { force: true })
  const reporters = [
    '--reporter=default',
    '--reporter=json',
    `--reporter=${PROGRESS_REPORTER}`,
    `--outputFile.json=${json}`,
  ]
  const command = [...step.command, ...(step.counts === 'step' ? [] : reporters)] as const
  const startedMs = performance.now()
  const ticker = setInterval(() => {
    const now = readProgress(progress)
    onProgress?.(now && describeProgress(now))
  }, PROGRESS_MS)
  const files = { log: join(root, log), progress }
  const { code, ...ended } = await runCommand(root, { ...step, command }, files, signal).finally(
    () => clearInterval(ticker),
  )
  const durationMs = performance.now() - startedMs
  const { counts, skippedTests } = judge(
    step,
    json,
    code,
    ended.wasCutOff && readProgress(progress),
  )
  const output = counts.failed > 0 ? readFileSync(join(root, log), 'utf8') : undefined
  const tail = output?.trimEnd().split('\n').slice(-TAIL_LINES) ?? []
  return { counts, durationMs, skippedTests, ...ended, tail, log }
}

function judge(
  step: CheckStep,
  json: string,
  code: number | null,
  cutOffAt: Progress | undefined,
): { readonly counts: Counts; readonly skippedTests: readonly string[] } {
  if (step.counts === 'step') {
    return {
      counts: { ...NONE, ...(code === 0 ? { passed: 1 } : { failed: 1 }) },
      skippedTests: [],
    }
  }
  if (cutOffAt) {
    // vitest writes its counts only at its end. That end counts as one failure.
    const { passed, failed } = cutOffAt
    return { counts: { passed, failed: failed + 1, skipped: 0 }, skippedTests: [] }
  }
  const { skippedTests, ...tests } = readVitestCounts(json)
  // Without a test nothing was proven. vitest may also fail outside of its tests (an unhandled
  // error).
  const unproven = tests.passed + tests.failed === 0 || (code !== 0 && tests.failed === 0)
  const counts = unproven ? { ...tests, failed: tests.failed + 1 } : tests
  return step.counts === 'vitest'
    ? { counts, skippedTests }
    : { counts: { ...counts, skipped: 0 }, skippedTests: [] }
}

async function runCommand(
  root: string,
  step: CheckStep,
  files: StepFiles,
  signal: AbortSignal,
): Promise<Ended> {
  const [program, ...args] = step.command
  const output = openSync(files.log, 'w')
  const bin = join(root, 'node_modules/.bin')
  // A lab leaves the process group, but keeps this variable. So do the steps within a step.
  const mark = `CHECK_STEP_${randomLetters(12)}`
  const child = spawn(program, args, {
    cwd: root,
    stdio: ['ignore', output, output],
    detached: true,
    env: {
      NODE_COMPILE_CACHE: compileCacheFolder(),
      ...process.env,
      ZONEFALL_LAB_IMAGES: 'own',
      ...step.env,
      [mark]: '1',
      [PROGRESS_VARIABLE]: files.progress,
      NO_COLOR: '1',
      PATH: `${bin}${delimiter}${process.env['PATH'] ?? ''}`,
    },
  })
  closeSync(output)
  using timer = limitOf(step, files, child.pid ?? 0)
  const limit = timer.signal
  try {
    await once(child, 'exit', { signal: AbortSignal.any([signal, limit]) })
    const code = child.exitCode
    return code === null ? { code, reason: `ended by ${child.signalCode ?? 'a signal'}` } : { code }
  } catch (error) {
    if (signal.aborted) return { code: 1, reason: 'interrupted', wasCutOff: true }
    if (limit.aborted) {
      const how = step.limitsSilence ? 'no progress for' : 'not done after'
      return { code: 1, reason: `${how} ${formatDuration(step.limitMs)}`, wasCutOff: true }
    }
    return { code: 1, reason: `${program} could not be started (run npm ci): ${messageOf(error)}` }
  } finally {
    if (child.pid !== undefined) await endProcesses(child.pid, mark)
  }
}

/** Its signal is aborted when the step's time is over. */
function limitOf(
  { limitMs, limitsSilence, counts }: CheckStep,
  files: StepFiles,
  group: number,
): Disposable & { readonly signal: AbortSignal } {
  const over = new AbortController()
  let times = ''
  // Tests don't count so, because a lab computes even if its test hangs.
  const hasComputed = (): boolean => {
    const before = times
    times = processorTimes(group)
    return times !== before
  }
  const lastProgressMs = (): number => {
    if (counts === 'step' && hasComputed()) return Date.now()
    const changedMs = (file: string): number =>
      statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0
    return Math.max(changedMs(files.log), changedMs(files.progress))
  }
  const check = (): void => {
    const leftMs = limitsSilence ? lastProgressMs() + limitMs - Date.now() : 0
    if (leftMs > 0) timer = setTimeout(check, leftMs)
    else over.abort()
  }
  let timer = setTimeout(check, limitMs)
  return { signal: over.signal, [Symbol.dispose]: () => clearTimeout(timer) }
}

/** Sends SIGTERM to the group and the marked processes, and after a while SIGKILL. */
async function endProcesses(group: number, mark: string): Promise<void> {
  const marked = (): number[] => processesWithEnv(mark, '1')
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    // A run takes a second signal for the order to stop without its undo.
    const outside = marked().filter((pid) => processTable.status(pid)?.group !== group)
    for (const pid of [-group, ...outside]) sendSignal(pid, signal)
    const untilMs = performance.now() + STOP_MS
    while (marked().length > 0 && performance.now() < untilMs) await delay(100)
  }
}
