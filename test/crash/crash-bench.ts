import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { endpointVariables } from '../../lib/cluster/aws/testing/endpoint-variables.ts'
import { Cluster, explainApiError, orAbsent } from '../../lib/cluster/kube/client/cluster.ts'
import type { Undo } from '../../lib/base/model/journal.ts'
import type { TargetDescription } from '../../lib/base/model/target.ts'
import { setReplicas } from '../../lib/cluster/kube/set-replicas.ts'
import { randomLetters } from '../../lib/base/std/ids.ts'
import { readNdjson } from '../../lib/base/std/ndjson.ts'
import { pollOrLast, within } from '../../lib/base/std/poll.ts'
import { processesWithEnv } from '../../lib/base/std/process-identity.ts'
import { labTarget } from '../../lib/cluster/targets/lab.ts'
import type { StartedTarget } from '../../lib/cluster/targets/target.ts'
import { pendingOf, readJournal } from '../../lib/runner/run/journal.ts'
import {
  compareResourceSnapshots,
  settledLeaks,
  takeResourceSnapshot,
} from '../../lib/runner/undo/leaks/leaks.ts'
import type { ResourceSnapshot } from '../../lib/runner/run/records.ts'
import { withoutReplacements } from '../../lib/runner/undo/leaks/leak-scope.ts'
import { RUN_FILES } from '../../lib/runner/run/run.ts'
import { RUN_DIR_VARIABLE } from '../../lib/runner/supervisor/scenario-worker.ts'
import { CRASH_AT, CRASH_DEFECT, CRASH_STEPS_FILE, crashStepSchema } from './crash-hook.ts'
import type { CrashDefect, CrashStep } from './crash-hook.ts'
import type { CrashFaultName } from './crash-faults.ts'
import { createOwnNamespace } from '../benches/own-namespace.ts'
import { deployProbeSet, NAMESPACE, SET } from '../benches/probe-set.ts'
import { type ProbeData, ProbeSetData } from '../benches/probe-data.ts'

/**
 * The ways to undo the changes of a dead run. `elsewhere`: its machine is gone, with `reports/`.
 */
export const RECOVERIES = ['cleanup', 'next-run', 'cleanup-killed', 'elsewhere'] as const
export type Recovery = (typeof RECOVERIES)[number]

export interface CrashCase {
  readonly fault: CrashFaultName
  /** A name, or a number from 1. If there is no step with that number, the run goes on to its end. */
  readonly step: number | string
  readonly recovery: Recovery
  readonly defect?: CrashDefect
}

export interface CrashOutcome {
  /** The step at which the run was killed; undefined if it ended before. */
  readonly killedAt: CrashStep | undefined
  /** The undos that were due after the kill. */
  readonly due: readonly Undo['kind'][]
  /** Differences from the expected state, one sentence each; empty: passed. */
  readonly problems: readonly string[]
  readonly elapsedMs: number
  /** The part of `elapsedMs` from the kill until everything is as before. */
  readonly recoveryMs: number
}

const MAIN = join(import.meta.dirname, '../../lib/cli/main.ts')
const SUPERVISE = join(import.meta.dirname, '../benches/supervise.ts')
/** How the ids of the crash test's scenarios begin. */
const SCENARIOS = 'crash/crash/'
const PRELOAD = join(import.meta.dirname, 'crash-preload.ts')

/** The end of a process, and its whole output. */
interface Ended {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  readonly output: string
}

/**
 * A lab with short timers on which supervisors are killed. It outlives them, because it belongs to
 * this process or was already running. It has a small StatefulSet with data on EBS volumes.
 */
export class CrashBench implements AsyncDisposable {
  readonly #name: string
  readonly #started: StartedTarget
  readonly #cluster: Cluster
  readonly #out: string
  readonly #data: ProbeSetData

  /**
   * @param out folder for the runs' folders; those of failed cases stay
   * @param pods number of the set's pods. With fewer than three, one zone has no pod, and that
   * saves time: Kubernetes releases the volume of a terminated instance only after six minutes.
   */
  static async start(name: string, out: string, pods = 3): Promise<CrashBench> {
    const target = labTarget({ namespace: NAMESPACE, keep: false, name, timers: 'short' })
    const { signal } = new AbortController()
    const started = await target.start({ onStep: () => undefined, signal })
    try {
      const { kubeconfig, context } = started.description
      const cluster = await Cluster.connect({ kubeconfig, context })
      // Each case compares the cluster with its state before.
      await createOwnNamespace(cluster)
      const there = cluster.apps.readNamespacedStatefulSet({ name: SET, namespace: NAMESPACE })
      if (!(await orAbsent(there))) await deployProbeSet(cluster)
      await setReplicas(cluster, { namespace: NAMESPACE, name: SET, replicas: pods })
      await mkdir(out, { recursive: true })
      return new CrashBench(name, started, cluster, out, await ProbeSetData.write(cluster, pods))
    } catch (error) {
      await started.stop()
      throw error
    }
  }

  private constructor(
    name: string,
    started: StartedTarget,
    cluster: Cluster,
    out: string,
    data: ProbeSetData,
  ) {
    this.#name = name
    this.#started = started
    this.#cluster = cluster
    this.#out = out
    this.#data = data
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#started.stop()
  }

  /** Kills a run at one step, has its changes undone, and checks that everything is as before. */
  async run(one: CrashCase): Promise<CrashOutcome> {
    const beganMs = performance.now()
    const data = await this.#data.fresh()
    const before = await this.#look()
    const filters = [`${SCENARIOS}${one.fault}-is-taken-back`]
    const env = {
      [CRASH_AT]: String(one.step),
      ...(one.defect === undefined ? {} : { [CRASH_DEFECT]: one.defect }),
    }
    const isElsewhere = one.recovery === 'elsewhere'
    const killed = await (isElsewhere
      ? this.#superviseEks(filters, env)
      : this.#supervise(filters, env))
    const [runId] = await this.#runs()
    if (runId === undefined) throw new Error(`The run left no folder: ${killed.output}`)
    let dir = join(this.#out, runId)
    const steps = readNdjson(join(dir, CRASH_STEPS_FILE), (line) => crashStepSchema.parse(line))
    const killedAt =
      killed.signal === 'SIGKILL'
        ? steps.records.find(({ step, name }) => step === one.step || name === one.step)
        : undefined
    const due = pendingOf(readJournal(join(dir, RUN_FILES.journal))).map(({ undo }) => undo.kind)
    const killedMs = performance.now()
    const problems = killedAt
      ? await livesOn(dir)
      : endedByItself(dir, killed, steps.records.length)
    if (!killedAt && typeof one.step === 'string') problems.push(`It has no step ${one.step}.`)
    if (isElsewhere) {
      // Only this test may read the run's files.
      dir = join(this.#out, `lost-${runId}`)
      await rename(join(this.#out, runId), dir)
    }
    if (killedAt) problems.push(...(await this.#recover(runId, one.recovery)))
    problems.push(...(await this.#differences(before, dir, data, problems.length > 0)))
    const recoveryMs = performance.now() - killedMs
    if (problems.length === 0) {
      for (const id of await this.#runs()) await rm(join(this.#out, id), { recursive: true })
      await rm(dir, { recursive: true, force: true })
    } else {
      problems.push(`Its folder is in ${await this.#setAside(one)}.`)
    }
    return { killedAt, due, problems, elapsedMs: performance.now() - beganMs, recoveryMs }
  }

  /** @returns the errors of the recovery */
  async #recover(runId: string, recovery: Recovery): Promise<string[]> {
    const cleanup = [MAIN, 'cleanup', '--run', runId, '--out', this.#out]
    switch (recovery) {
      case 'next-run': {
        const next = await this.#supervise([`${SCENARIOS}nothing-happens`])
        return next.code === 0 && next.output.includes(`Run ${runId}: `)
          ? []
          : [`The next run ended with ${next.code}: ${next.output}`]
      }
      case 'cleanup-killed': {
        // If nothing is due, it ends by itself.
        const first = await ended(['--import', PRELOAD, ...cleanup], { [CRASH_AT]: '1' })
        if (first.signal === null) return badEnd('The first zonefall cleanup', first)
        return badEnd('The second zonefall cleanup', await ended(cleanup))
      }
      case 'cleanup':
        return badEnd('zonefall cleanup', await ended(cleanup))
      case 'elsewhere': {
        const { kubeconfig, context } = this.#started.description
        const target = ['--target', 'eks', '--kubeconfig', kubeconfig, '--context', context]
        const args = [MAIN, 'cleanup', ...target, '--out', this.#out]
        return badEnd('zonefall cleanup', await ended(args, this.#awsEnv()))
      }
      default:
        return recovery satisfies never
    }
  }

  /**
   * Differences from before, in the leak list and in the set's pods, volumes and rows. After a
   * failed recovery it doesn't wait, because the expected state would never come.
   */
  async #differences(
    before: ResourceSnapshot,
    dir: string,
    data: ProbeData,
    isHopeless: boolean,
  ): Promise<string[]> {
    const replaced = readJournal(join(dir, RUN_FILES.journal)).flatMap((entry) =>
      entry.step === 'intent' && entry.undo.kind === 'await-replacement' ? entry.undo : [],
    )
    const look = async () => withoutReplacements(before, await this.#look(), replaced)
    if (isHopeless) return compareResourceSnapshots(before, await look())
    try {
      const differences = await this.#data.differences(data)
      const scope = { look, isOurs: () => true, intervalMs: 1000 }
      return [...differences, ...(await settledLeaks(before, scope))]
    } catch (error) {
      return [`The probe set is not back: ${explainApiError(error)}`]
    }
  }

  #look(): Promise<ResourceSnapshot> {
    const target: TargetDescription = this.#started.description
    return takeResourceSnapshot({ cluster: this.#cluster, target, runId: '', ownsNamespace: true })
  }

  #supervise(filters: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Ended> {
    return ended([SUPERVISE, 'lab', this.#name, NAMESPACE, this.#out, '{}', ...filters], env)
  }

  /** Runs a supervisor that treats the lab as an EKS cluster, which keeps records of runs. */
  #superviseEks(filters: readonly string[], env: NodeJS.ProcessEnv): Promise<Ended> {
    const { kubeconfig, context } = this.#started.description
    const args = [SUPERVISE, kubeconfig, context, NAMESPACE, this.#out, '{}', ...filters]
    return ended(args, { ...env, ...this.#awsEnv() })
  }

  #awsEnv(): NodeJS.ProcessEnv {
    const { aws } = this.#started.description
    return {
      ...(aws?.endpoint === undefined ? {} : endpointVariables(aws.endpoint)),
      AWS_REGION: aws?.region,
      AWS_ACCESS_KEY_ID: aws?.accessKeyId,
      AWS_SECRET_ACCESS_KEY: aws?.secretAccessKey,
    }
  }

  async #runs(): Promise<string[]> {
    return (await readdir(this.#out)).filter((name) => /^\d/.test(name)).toSorted()
  }

  /** Moves the runs' folders away, so that no later run finds and undoes them. */
  async #setAside({ fault, step }: CrashCase): Promise<string> {
    const folder = join(
      this.#out,
      `failed-${fault}-${`${step}`.replace('/', '-')}-${randomLetters(4)}`,
    )
    await mkdir(folder)
    for (const id of await this.#runs()) await rename(join(this.#out, id), join(folder, id))
    return folder
  }
}

/** Runs a script of the project in its own process, within the time budget of a whole scenario. */
async function ended(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Ended> {
  const child = spawn(process.execPath, [...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...env },
  })
  let output = ''
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()))
  child.stderr.on('data', (chunk: Buffer) => (output += chunk.toString()))
  try {
    await within(
      { what: `the end of ${args.join(' ')}`, budget: 'healScenario' },
      (signal) => once(child, 'close', { signal }),
      () => output.slice(-2000),
    )
  } finally {
    child.kill('SIGKILL')
  }
  return { code: child.exitCode, signal: child.signalCode, output }
}

/** Processes of a run that still exist after their supervisor has ended. */
async function livesOn(dir: string): Promise<string[]> {
  const left = await pollOrLast(
    { what: 'the workers to end', budget: 'workerStops', intervalMs: 50 },
    () => processesWithEnv(RUN_DIR_VARIABLE, dir),
    (pids) => pids.length === 0,
  )
  return left.length === 0 ? [] : [`Processes ${left.join()} of the run outlive its supervisor.`]
}

/**
 * Checks a run that was not killed. It must have passed, and must have had a step before and after
 * each line of its journal. Otherwise the crash test would miss some steps.
 */
function endedByItself(dir: string, end: Ended, steps: number): string[] {
  const entries = readJournal(join(dir, RUN_FILES.journal))
  // The supervisor's own changes come before the scenario, which has the hook.
  const own = new Set(
    entries.flatMap((entry) =>
      entry.step === 'intent' && entry.scenario.startsWith(SCENARIOS) ? entry.id : [],
    ),
  )
  const intents = own.size
  const journal = entries.filter(({ id }) => own.has(id))
  const expected = intents + 2 * (journal.length - intents) + 1
  return [
    ...badEnd('The run that was not killed', end),
    ...(intents > 0 && steps === expected
      ? []
      : [
          `The run came to ${steps} steps, and its journal of ${journal.length} lines has ${expected}.`,
        ]),
  ]
}

function badEnd(what: string, { code, signal, output }: Ended): string[] {
  return code === 0 ? [] : [`${what} ended with ${signal ?? code}: ${output.trim()}`]
}
