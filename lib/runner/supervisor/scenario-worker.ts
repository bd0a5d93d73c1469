import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { projectRoot } from '../config/root.ts'
import { compileCacheFolder, ownModule } from '../../base/std/installation.ts'
import { hideSecrets } from '../../base/std/known-secrets.ts'
import { SMALL_HEAP } from '../../base/std/heap.ts'
import { until } from '../../base/std/poll.ts'
import { processesWithEnv } from '../../base/std/process-identity.ts'
import { sendSignal } from '../../base/std/send-signal.ts'
import { RUN_FILES } from '../run/run.ts'
import { shareSecrets, type Sharing } from '../run/shared-secrets.ts'
import { INSPECT_VARIABLE } from '../worker/inspect.ts'

/** How vitest ended. */
export interface WorkerEnd {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

export interface WorkerOptions {
  /** The run's folder. */
  readonly dir: string
  /** Folder that holds `scenarios/`. */
  readonly root?: string
  readonly inspectPort?: number | undefined
}

/** Environment variable that identifies the processes of a run. */
export const RUN_DIR_VARIABLE = 'ZONEFALL_RUN_DIR'

/** It reads from the run's folder which scenarios to run. The project is its working directory. */
const VITEST_MAIN = ownModule('lib/runner/worker/vitest.scenarios.main.ts')

/**
 * vitest as the supervisor's child. It has its own process group, so that Ctrl-C in the terminal
 * reaches only the supervisor. Its output goes to a file, so that no pipe fills up.
 */
export class ScenarioWorker {
  readonly logFile: string
  /** Resolves when vitest has ended, in any way. */
  readonly ended: Promise<WorkerEnd>
  readonly #child: ChildProcess
  readonly #dir: string
  readonly #sharing: Sharing

  constructor(options: WorkerOptions) {
    this.#dir = options.dir
    this.logFile = join(options.dir, RUN_FILES.logs, 'vitest.log')
    const root = options.root ?? projectRoot()
    this.#sharing = shareSecrets()
    const log = openSync(this.logFile, 'a')
    try {
      this.#child = spawn(process.execPath, [...SMALL_HEAP, VITEST_MAIN], {
        cwd: root,
        env: {
          // With this cache, vitest and the clients are compiled once, not in every run.
          NODE_COMPILE_CACHE: compileCacheFolder(),
          // By default, glibc gives each of V8's threads memory of its own, and keeps it.
          MALLOC_ARENA_MAX: '1',
          ...cleanEnvironment(),
          ...this.#sharing.env,
          [RUN_DIR_VARIABLE]: options.dir,
          [INSPECT_VARIABLE]: options.inspectPort?.toString(),
          NO_COLOR: '1',
        },
        stdio: ['ignore', log, log],
        detached: true,
      })
    } finally {
      closeSync(log)
    }
    this.ended = new Promise((resolve, reject) => {
      this.#child.once('exit', (code, signal) => resolve({ code, signal }))
      this.#child.once('error', reject)
    })
    // The caller that awaits it later gets the error. Until then it doesn't count as unhandled.
    this.ended.catch(() => undefined)
  }

  /**
   * Kills vitest and its workers and waits until all are gone, so that nobody changes the cluster
   * while the supervisor undoes. It uses SIGKILL at once, because everything important is already
   * in the journal.
   */
  async stop(): Promise<void> {
    killGroup(this.#child.pid)
    await killProcessesOfRun(this.#dir)
    this.#sharing.end()
    // A scenario's child processes write to the log too. A full disk must not hold up the undo.
    await readFile(this.logFile, 'utf8')
      .then((log) => writeFile(this.logFile, hideSecrets(log)))
      .catch(() => undefined)
  }
}

/**
 * Kills the remaining workers of a run, also of a dead supervisor, and waits until they are gone.
 */
export async function killProcessesOfRun(dir: string): Promise<void> {
  await until(
    {
      what: `the workers of ${dir} to end`,
      owner: 'supervisor',
      budget: 'workerStops',
      intervalMs: 50,
    },
    () => {
      const left = processesWithEnv(RUN_DIR_VARIABLE, dir)
      for (const pid of left) sendSignal(pid, 'SIGKILL')
      return left.length === 0 || left
    },
  )
}

/** The environment without the variables that an outer vitest or Node sets for its own children. */
function cleanEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(VITEST|TEST$|NODE_ENV$|NODE_OPTIONS$|NODE_CHANNEL|FORCE_COLOR$)/.test(name),
    ),
  )
}

function killGroup(pid: number | undefined): void {
  if (pid !== undefined) sendSignal(-pid, 'SIGKILL')
}
