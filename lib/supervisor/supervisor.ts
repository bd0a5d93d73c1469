import { join } from 'node:path'
import { Cluster, explainApiError, orAbsent } from '../kube/client/cluster.ts'
import { CleanupError, PreflightError } from '../model/errors.ts'
import type { ScenarioInfo } from '../model/scenario.ts'
import type { RunSummary } from '../model/summary.ts'
import { NOTICE } from '../model/timeline.ts'
import type { Reporter } from '../report/reporter.ts'
import { pointLatestAt, writeReports } from '../report/write.ts'
import { newRunId } from '../std/ids.ts'
import { isLocked, type LockFile, tryLock } from '../std/lock-file.ts'
import { observeWaits, within } from '../std/poll.ts'
import { identify } from '../std/process-identity.ts'
import type { StartedTarget, StepEvent, Target } from '../targets/target.ts'
import { cleanUp, type CleanUpResult } from '../undo/clean-up.ts'
import { ensureNamespace } from './prepare-namespace.ts'
import { unmetNeeds } from '../project/unmet-needs.ts'
import { collectCluster, copyLogs, filesBelow } from '../worker/collect-logs.ts'
import { decideExit } from '../results/exit-code.ts'
import { refuseMissingSecrets } from '../preflight/secrets/find-secrets.ts'
import { howManyAtOnce } from './how-many-at-once.ts'
import { RunLease } from '../run/run-lease.ts'
import { InterruptedError, type Interrupts } from './interrupts.ts'
import { takeResourceSnapshot } from '../undo/leaks/leaks.ts'
import { judgeRoom } from '../preflight/judges/room.ts'
import { LiveFeed } from './live-feed.ts'
import { machineFacts } from '../results/machine-facts.ts'
import { withOtherParts } from '../results/parts/combine.ts'
import { type Part, readParts } from '../results/parts/read-parts.ts'
import { checkBeforeStart } from '../preflight/before-start.ts'
import { clearForRun } from '../preflight/for-run.ts'
import { refuseUnfit } from '../preflight/judges/manifests.ts'
import { recordIsolation } from './prove-isolation.ts'
import { recordCluster } from './record-cluster.ts'
import type { RunOptions } from '../run/records.ts'
import { recoverOthers, recoverRecorded } from './recover-others.ts'
import { assembleResults, withoutResult } from '../results/results.ts'
import { createRun, type Run, RUN_FILES } from '../run/run.ts'
import { setupsOf } from '../project/setup-manifests.ts'
import { namespacesOf, planStages } from '../run/stages.ts'
import { asTimelineEvent, visibly } from './steps.ts'
import { TimeLeft } from './time-left.ts'
import type { NewTimelineEvent } from '../run/timeline.ts'
import { ScenarioWorker, type WorkerEnd } from './scenario-worker.ts'
import { answersOf } from '../results/zone-loss.ts'
import { fitToZones } from '../project/zone-turns.ts'
import { AUTO_NAMESPACE } from '../model/target.ts'

export interface SuperviseOptions {
  readonly target: Target
  /** The scenarios to run, in order; at least one. */
  readonly selected: readonly ScenarioInfo[]
  readonly options: RunOptions
  readonly seed: string
  /** Folder for runs' folders. */
  readonly out: string
  readonly reporter: Reporter
  readonly interrupts: Interrupts
  /** Folder that holds `scenarios/`; for tests. */
  readonly root?: string
}

export interface SuperviseResult {
  readonly dir: string
  readonly summary: RunSummary
}

/**
 * Conducts a run from its start to its report. It makes sure that no other run uses the target,
 * undoes the changes of dead runs, starts the target and runs the scenarios in vitest. When vitest
 * ends, for any reason, it undoes the rest, compares the leak list and writes the reports.
 *
 * @throws PreflightError or LabError before it has changed anything; InterruptedError after an
 * interrupt before the first scenario, or after the second interrupt
 */
export async function superviseRun(options: SuperviseOptions): Promise<SuperviseResult> {
  const { target, interrupts, reporter } = options
  const startedAtEpochMs = performance.timeOrigin + performance.now()
  const runId = newRunId(new Date(startedAtEpochMs))
  const chosen = { scenarios: options.selected, manifests: options.options.manifests }
  const lock = target.kind === 'lab' ? await lockLab(target, runId) : undefined
  // Keeps events from before the run has a folder, and writes them as soon as it has one.
  const early: NewTimelineEvent[] = []
  const nowMs = (): number =>
    Math.round((performance.timeOrigin + performance.now() - startedAtEpochMs) * 10) / 10
  observeWaits({ emit: (event) => void early.push({ atMs: nowMs(), ...event }) })
  const onStep = (event: StepEvent): void => {
    reporter.step(event)
    early.push({ atMs: nowMs(), ...asTimelineEvent(event) })
  }
  try {
    await recoverOthers(options)
    interrupts.first.throwIfAborted()
    await checkBeforeStart(target, chosen, options.options.access)
    const started = await target.start({ onStep, signal: interrupts.first })
    const lease = lock ? undefined : new RunLease(await Cluster.connect(started.description))
    try {
      if (lease) await recoverRecorded(started, lease, options)
      const cleared = await clearForRun(target, started, options, {
        onStep,
        note: (text) => void early.push({ atMs: nowMs(), kind: 'preflight.note', text }),
      })
      const fitted = fitToTarget(options, cleared)
      await lease?.take(`run ${runId}`, (error) => interrupts.stopAtOnce(error), interrupts.first)
      // Only now, because the clean-up above writes the report of a run that was killed.
      const { resumes } = options.options
      const earlier = resumes === undefined ? [] : await readParts(join(options.out, resumes))
      const run = await openNewRun(fitted, cleared, runId, startedAtEpochMs)
      for (const event of early) run.timeline.emit(event)
      try {
        return await conductRun(run, fitted, cleared, earlier)
      } finally {
        run.close()
      }
    } finally {
      await lease?.release()
      await started.stop()
    }
  } finally {
    observeWaits(undefined)
    lock?.release()
  }
}

function fitToTarget(run: SuperviseOptions, { description }: StartedTarget): SuperviseOptions {
  const { shard, zone } = run.options
  const fit = (all: readonly ScenarioInfo[]): ScenarioInfo[] =>
    fitToZones(all, description.zones, zone)
  const options = shard ? { ...run.options, shard: { ...shard, all: fit(shard.all) } } : run.options
  return { ...run, options, selected: fit(run.selected) }
}

/** A lab needs a lock on this machine, because it can't have a Lease while it boots. */
async function lockLab(target: Target, runId: string): Promise<LockFile> {
  const lock = await tryLock(target.lockKey, `run ${runId}`)
  if (isLocked(lock)) return lock
  throw new PreflightError(
    `Another run is using this lab: ${lock.what}, process ${lock.holder.pid}, since ${lock.since}.`,
    { hint: `Wait for it, or stop it with: kill -INT ${lock.holder.pid}` },
  )
}

async function openNewRun(
  options: SuperviseOptions,
  started: StartedTarget,
  runId: string,
  startedAtEpochMs: number,
): Promise<Run> {
  const { description } = started
  const target =
    description.namespace === AUTO_NAMESPACE
      ? { ...description, namespace: `zonefall-${runId}` }
      : description
  const { kubeconfig, context, namespace } = target
  const supervisor = identify()
  if (!supervisor) throw new PreflightError('zonefall needs /proc, which only Linux has.')
  const cluster = await Cluster.connect({ kubeconfig, context })
  const existing = await orAbsent(cluster.core.readNamespace({ name: namespace }))
  const running = options.selected.filter((info) => unmetNeeds(info, target).length === 0)
  const { manifests } = options.options
  const chosen = { scenarios: running, manifests }
  await refuseUnfit(cluster, target, chosen)
  await refuseMissingSecrets(cluster, namespace, { ...options.options, selected: running })
  const notices = await judgeRoom(cluster, chosen, target.scope)
  const before = await takeResourceSnapshot({
    cluster,
    target,
    runId,
    ownsNamespace: !existing,
    existing: options.options.existing,
  })
  const parallel = await howManyAtOnce(cluster, options.selected, {
    run: options.options,
    zones: target.zones,
    mayMakeNamespaces: target.kind === 'lab' || !existing,
    isLab: target.kind === 'lab',
  })
  const dir = join(options.out, runId)
  const run = await createRun(dir, {
    format: 2,
    runId,
    startedAt: new Date(startedAtEpochMs).toISOString(),
    startedAtEpochMs,
    seed: options.seed,
    target,
    options: options.options,
    selected: [...options.selected],
    stages: planStages(options.selected, { parallel, namespace, runId }),
    supervisor,
    clusterUid: started.clusterUid,
    lockKey: options.target.lockKey,
    ...(target.kind === 'lab' ? {} : { isRecorded: true }),
    before,
  })
  for (const text of notices) {
    options.reporter.message(text)
    run.timeline.emit({ kind: NOTICE, text })
  }
  return run
}

/** @param earlier the runs that this one resumes */
async function conductRun(
  run: Run,
  options: SuperviseOptions,
  started: StartedTarget,
  earlier: readonly Part[],
): Promise<SuperviseResult> {
  const { interrupts, reporter } = options
  const { first, second } = interrupts
  const harnessErrors: string[] = []
  const attempt = async <T>(what: string, fn: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await fn()
    } catch (error) {
      harnessErrors.push(`${what}: ${explainApiError(error)}`)
      return undefined
    }
  }

  await attempt('The link to the newest run could not be made', () => pointLatestAt(run.dir))
  const namespaces = namespacesOf(run.stages)
  const prepared = await attempt('The namespace could not be made', async () => {
    for (const namespace of namespaces) await ensureNamespace(run, namespace)
    return true
  })
  const recording = await recordCluster(run, first)
  const deploys = setupsOf(run.selected).some((setup) => !run.options.existing?.[setup])
  if (prepared && deploys && !first.aborted) {
    const warning = await attempt('Isolation could not be checked', () => recordIsolation(run))
    if (warning !== undefined) reporter.message(warning)
  }
  const end =
    prepared && !first.aborted
      ? await attempt('vitest could not be run', () => runScenarios(run, options, earlier))
      : undefined

  const whyMissing = explainEnd(end, interrupts)
  const missing = withoutResult(run.dir, run.selected)
  if (missing.length > 0 && !first.aborted && end?.signal === null) {
    harnessErrors.push(
      `${missing.length} of ${run.selected.length} scenarios have no result: ${whyMissing}`,
    )
  }
  if (missing.length > 0 && !second.aborted) {
    await attempt('Logs could not be collected', async () => {
      const { target, dir } = run
      await within(
        { what: 'logs and state of the cluster', budget: 'collect', signal: second },
        () =>
          Promise.all(
            namespaces.map((namespace) => {
              const folder = namespace === target.namespace ? 'cluster' : namespace
              return collectCluster(run, namespace, join(dir, RUN_FILES.logs, folder))
            }),
          ),
      )
    })
  }
  const cleaned = await cleanUpVisibly(run, options)
  await recording[Symbol.asyncDispose]()
  if (second.aborted) throw stoppedAtOnce(run, started, interrupts)
  const { logsDir } = started
  if (logsDir !== undefined) {
    await attempt('The logs of the lab could not be copied', () =>
      copyLogs(logsDir, join(run.dir, RUN_FILES.logs, 'lab')),
    )
  }
  await attempt('The target could not be stopped', () =>
    visibly(reporter, run, 'target.down', 'Stop the target', () => started.stop()),
  )

  const results = assembleResults(run.dir, run, run.options.require, whyMissing)
  const interruptedBy = interrupts.reason
  const ending = {
    results,
    ...answersOf(run, options.selected, results),
    ...cleaned,
    harnessErrors,
    ...(interruptedBy === undefined ? {} : { interruptedBy }),
  }
  const summarize = async (): Promise<RunSummary> => ({
    runId: run.id,
    startedAt: new Date(run.startedAtEpochMs).toISOString(),
    durationMs: Math.round(run.timeline.nowMs()),
    machine: machineFacts(),
    target: run.target,
    seed: run.seed,
    ...(run.options.sabotage === undefined ? {} : { sabotage: run.options.sabotage }),
    tier: run.options.tier,
    ...ending,
    ...decideExit(ending),
    timelineFile: RUN_FILES.timeline,
    journalFile: RUN_FILES.journal,
    logFiles: await filesBelow(join(run.dir, RUN_FILES.logs), run.dir),
  })
  run.timeline.emit({ kind: 'run.end', text: decideExit(ending).verdictText })
  let summary = withOtherParts(run, await summarize(), earlier)
  try {
    await writeReports(run.dir, summary)
  } catch (error) {
    // The screen still shows the verdict, and the exit code shows that the report is missing.
    harnessErrors.push(`The reports could not be written: ${explainApiError(error)}`)
    summary = withOtherParts(run, await summarize(), earlier)
  }
  return { dir: run.dir, summary }
}

async function runScenarios(
  run: Run,
  options: SuperviseOptions,
  earlier: readonly Part[],
): Promise<WorkerEnd> {
  const { reporter, interrupts, selected, root } = options
  const { timeLimitMs } = run.options
  const total = (earlier[0] ?? run).selected.length
  const timeLeft = new TimeLeft({
    running: selected.filter((info) => unmetNeeds(info, run.target).length === 0),
    target: run.target.kind,
    total,
    ended: total - selected.length,
  })
  const warning = timeLeft.warning(timeLimitMs)
  if (warning !== undefined) reporter.message(warning)
  const feed = new LiveFeed(run.dir, selected, reporter, timeLeft).start()
  const limit =
    timeLimitMs === undefined
      ? undefined
      : setTimeout(() => interrupts.interrupt('time-limit'), timeLimitMs)
  const worker = new ScenarioWorker({
    dir: run.dir,
    ...(root === undefined ? {} : { root }),
  })
  const { promise: interrupted, resolve } = Promise.withResolvers<undefined>()
  interrupts.first.addEventListener('abort', () => resolve(undefined), { once: true })
  if (interrupts.first.aborted) resolve(undefined)
  try {
    const end = await Promise.race([worker.ended, interrupted])
    // Needed even if vitest ended by itself: a worker may outlive it and would change things.
    await worker.stop()
    return end ?? (await worker.ended)
  } finally {
    clearTimeout(limit)
    feed.stop()
  }
}

async function cleanUpVisibly(run: Run, options: SuperviseOptions): Promise<CleanUpResult> {
  const { reporter, interrupts } = options
  const { keep } = run.options
  try {
    return await visibly(reporter, run, 'cleanup', 'Undo what is left, and look for leaks', () =>
      cleanUp(run, { keep, signal: interrupts.second, tell: (text) => reporter.message(text) }),
    )
  } catch (error) {
    return { undoErrors: [`The clean-up broke: ${explainApiError(error)}`], leaks: [] }
  }
}

function explainEnd(end: WorkerEnd | undefined, { reason, first }: Interrupts): string {
  if (reason !== undefined) return `${new InterruptedError(reason).message}.`
  if (end === undefined) return first.aborted ? 'interrupted.' : 'vitest did not start.'
  const how =
    end.signal === null ? `ended with exit code ${end.code}` : `was killed by ${end.signal}`
  return `the worker died: vitest ${how}; see logs/vitest.log.`
}

function stoppedAtOnce(run: Run, started: StartedTarget, { reason, second }: Interrupts): Error {
  if (second.reason instanceof CleanupError) return second.reason
  const rest = started.owned
    ? 'The lab is taken down, so nothing is left.'
    : `${run.journal.pending().length} changes are not undone: npx zonefall cleanup --run ${run.id}`
  return new InterruptedError(reason ?? 'SIGINT', `Stopped at once. ${rest}`)
}
