/**
 * Gives every child process of a test a time limit, however the test starts it. A child may run as
 * long as its test may. A child that a hook or a finished test leaves behind ends with the file.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import childProcess, { ChildProcess, type SpawnSyncOptions } from 'node:child_process'
import { subscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { syncBuiltinESMExports } from 'node:module'
import { afterAll, aroundEach, type RunnerTestCase } from 'vitest'
import { z } from 'zod'
import { sendSignal } from '../lib/base/std/send-signal.ts'

interface Watch {
  readonly currentTest: AsyncLocalStorage<RunnerTestCase>
  /** Each child of this file, with the test that started it. */
  readonly children: Map<ChildProcess, RunnerTestCase | undefined>
}

declare global {
  /** A worker runs many files, and libraries keep the functions that they found first. */
  var childWatch: Watch | undefined
}

/** The limit of a blocking call in `beforeAll` or at the top of a file. */
const OUTSIDE_TESTS_MS = 10 * 60_000
const STOP_MS = 3000

const timedOut = z.object({ code: z.literal('ETIMEDOUT') })
const { currentTest, children } = (globalThis.childWatch ??= watchChildren())

aroundEach(async (runTest, { task, signal }) => {
  let ending = Promise.resolve<string[]>([])
  // The children end first, because the test's clean-up may wait for them.
  signal.addEventListener('abort', () => {
    ending = end([...children.keys()].filter((child) => children.get(child) === task))
  })
  await currentTest.run(task, runTest)
  const ended = await ending
  if (ended.length > 0) throw new Error(`Ended with its test: ${ended.join('; ')}`)
})

afterAll(async () => {
  const left = [...children.keys()]
  children.clear()
  // Tests often kill a child without waiting for its end.
  await exited(left, STOP_MS / 3)
  for (const command of await end(left)) console.warn(`Ended with its test file: ${command}`)
})

function watchChildren(): Watch {
  const watch: Watch = { currentTest: new AsyncLocalStorage(), children: new Map() }
  const started = z.object({ process: z.instanceof(ChildProcess) })
  subscribe('child_process', (message) => {
    watch.children.set(started.parse(message).process, watch.currentTest.getStore())
  })
  // These block the event loop, so vitest's own timer can't end their test.
  for (const name of ['spawnSync', 'execFileSync', 'execSync'] as const) {
    const limitMs = (): number => watch.currentTest.getStore()?.timeout || OUTSIDE_TESTS_MS
    Object.assign(childProcess, { [name]: withLimit(childProcess[name], limitMs) })
  }
  syncBuiltinESMExports()
  return watch
}

type Argument = string | string[] | SpawnSyncOptions | undefined

function withLimit(call: (...args: never[]) => unknown, limitMs: () => number) {
  return (command: string, ...rest: Argument[]): unknown => {
    const args = rest.filter((one) => Array.isArray(one))
    const own = rest.find(
      (one): one is SpawnSyncOptions => typeof one === 'object' && !Array.isArray(one),
    )
    const timeout = own?.timeout || limitMs()
    // After a signal that the child ignores, Node would wait for ever.
    const options = { ...own, timeout, killSignal: own?.killSignal ?? 'SIGKILL' }
    const throwIfTimedOut = (error: unknown): void => {
      if (own?.timeout || !timedOut.safeParse(error).success) return
      throw new Error(`Ended after ${timeout} ms: ${[command, ...args.flat()].join(' ')}`)
    }
    let result: unknown
    try {
      result = Reflect.apply(call, childProcess, [command, ...args, options])
    } catch (error) {
      throwIfTimedOut(error)
      throw error
    }
    if (result instanceof Object && 'error' in result) throwIfTimedOut(result.error)
    return result
  }
}

/** Ends the children that still run, with their descendants. Returns their command lines. */
async function end(candidates: readonly ChildProcess[]): Promise<string[]> {
  const running = candidates.filter((child) => isRunning(child))
  const pids = stopWithDescendants(running.flatMap(({ pid }) => pid ?? []))
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    send(signal, pids)
    send('SIGCONT', pids)
    await exited(running, STOP_MS)
  }
  return running.map(({ spawnargs }) => spawnargs.join(' '))
}

function send(signal: NodeJS.Signals, pids: Iterable<number>): void {
  for (const pid of pids) sendSignal(pid, signal)
}

/** A process that still ran could start another, which the list would lack. */
function stopWithDescendants(pids: readonly number[]): readonly number[] {
  send('SIGSTOP', pids)
  const found = withDescendants(pids)
  return found.size > pids.length ? stopWithDescendants([...found]) : pids
}

function withDescendants(pids: readonly number[]): Set<number> {
  const found = new Set(pids)
  if (found.size === 0) return found
  const { stdout } = childProcess.spawnSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], {
    timeout: STOP_MS,
  })
  const rows = [...String(stdout).matchAll(/(\d+) +(\d+)/g)]
  for (const parent of found) {
    for (const [, pid, ppid] of rows) if (Number(ppid) === parent) found.add(Number(pid))
  }
  return found
}

function isRunning({ pid, exitCode, signalCode }: ChildProcess): boolean {
  return pid !== undefined && exitCode === null && signalCode === null
}

async function exited(candidates: readonly ChildProcess[], withinMs: number): Promise<void> {
  // Fake timers don't replace this one.
  const signal = AbortSignal.timeout(withinMs)
  const running = candidates.filter((child) => isRunning(child))
  await Promise.allSettled(running.map((child) => once(child, 'exit', { signal })))
}
