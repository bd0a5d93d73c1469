import { join } from 'node:path'
import manifest from '../../../package.json' with { type: 'json' }
import { Cluster, orAbsent } from '../../cluster/kube/client/cluster.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { NOTICE } from '../../base/model/timeline.ts'
import { newRunId } from '../../base/std/ids.ts'
import { observeWaits } from '../../base/std/poll.ts'
import { identify } from '../../base/std/process-identity.ts'
import type { StartedTarget, StepEvent } from '../../cluster/targets/target.ts'
import { checkBeforeTarget, checkOnCluster } from '../plan/checks.ts'
import { howManyAtOnce } from '../plan/how-many-at-once.ts'
import { RunLease } from '../run/run-lease.ts'
import { machineSnapshot, takeResourceSnapshot } from '../undo/leaks/leaks.ts'
import { type Part, readParts } from '../results/parts/read-parts.ts'
import { type ClearedTarget, clearForRun, type Seen } from '../preflight/for-run.ts'
import { asError } from '../preflight/refusal.ts'
import { installOperators } from './install-operators.ts'
import { recoverOthers, recoverRecorded } from './recover-others.ts'
import { createRun, type Run } from '../run/run.ts'
import { planStages } from '../run/stages.ts'
import { asTimelineEvent } from './steps.ts'
import type { NewTimelineEvent } from '../run/timeline.ts'
import { fitToZones } from '../project/zone-turns.ts'
import { AUTO_NAMESPACE } from '../../base/model/target.ts'
import type { SuperviseOptions } from './supervise-options.ts'
import { inheritedFrom, reuseOrUndoKept, takeOver } from './kept-deployment.ts'
import { type PreparedSetup, prepareSetups } from '../preflight/prepare-setup.ts'
import { setupsOf } from '../project/setup-manifests.ts'
import { lockLab } from './lock-lab.ts'
import { snapshotOf } from '../../cluster/kube/snapshot.ts'
import { withFirstNodes } from './room/first-nodes.ts'
import type { Need } from './room/placeholder-pod.ts'

/** A run that may begin. It has its folder, and its target to itself. */
export interface OpenedRun {
  readonly run: Run
  readonly started: ClearedTarget
  /** The runs that this one resumes. */
  readonly earlier: readonly Part[]
  /** The room that it needs in the zones that may grow. */
  readonly needs: readonly Need[]
  /** They keep its new nodes until it holds them itself. */
  readonly placeholders: AsyncDisposable
}

/**
 * Makes sure that no other run uses the target, undoes the changes of dead runs, starts the target
 * and runs the preflight checks. Only a run that passes them gets a folder.
 *
 * @param held gets all that must be released when the run ends, also if this throws
 */
export async function checkAndOpen(
  options: SuperviseOptions,
  held: AsyncDisposableStack,
): Promise<OpenedRun> {
  const { target, interrupts, reporter } = options
  const startedAtEpochMs = performance.timeOrigin + performance.now()
  const runId = newRunId(new Date(startedAtEpochMs))
  const lock = target.kind === 'lab' ? await lockLab(target, `run ${runId}`) : undefined
  held.defer(() => lock?.release())
  // Keeps events from before the run has a folder, and writes them as soon as it has one.
  const early: NewTimelineEvent[] = []
  const nowMs = (): number =>
    Math.round((performance.timeOrigin + performance.now() - startedAtEpochMs) * 10) / 10
  observeWaits({ emit: (event) => void early.push({ atMs: nowMs(), ...event }) })
  held.defer(() => observeWaits(undefined))
  const onStep = (event: StepEvent): void => {
    reporter.step(event)
    early.push({ atMs: nowMs(), ...asTimelineEvent(event) })
  }

  await recoverOthers(options)
  interrupts.first.throwIfAborted()
  await checkBeforeTarget(options)
  const booted = await target.start({
    onStep,
    onProgress: (event) => reporter.progress(event),
    onDeath: ({ what, log, lastLines, isFatal }) => {
      const text = isFatal ? `Stopping the run, because ${what}` : `The run goes on, but ${what}`
      reporter.message(`${text}. ${log} ${lastLines.length === 0 ? 'is empty.' : 'ends with:'}`)
      for (const line of lastLines) reporter.message(`> ${line}`)
      if (isFatal) interrupts.stopForBrokenLab(what)
    },
    signal: interrupts.first,
  })
  held.defer(() => booted.stop())
  const lease = new RunLease(await Cluster.connect(booted.description))
  held.defer(() => lease.release())
  await recoverRecorded(booted, lease, options)
  let notes: NewTimelineEvent[] = []
  const clear = (): Promise<ClearedTarget & Seen> => {
    notes = []
    return clearForRun(target, booted, options, {
      onStep,
      note: (text) => void notes.push({ atMs: nowMs(), kind: 'preflight.note', text }),
    })
  }
  const cleared = await clear()
  const standIns = await prepareOperators(options, cleared, onStep)
  if (!lock)
    await lease.take(`run ${runId}`, (error) => interrupts.stopAtOnce(error), interrupts.first)
  const placeholders = held.use(new AsyncDisposableStack())
  const opening = { runId, held: placeholders, onStep, clearAgain: clear }
  const { snapshot, needs, ...started } = await withFirstNodes(cleared, options, opening)
  const fitted = fitToTarget(options, started)

  // Only now, because the clean-up above writes the report of a run that was killed.
  const { resumes } = options.options
  const earlier = resumes === undefined ? [] : await readParts(join(options.out, resumes))
  const run = await openNewRun(fitted, started, { runId, startedAtEpochMs, standIns, snapshot })
  held.defer(() => run.close())
  for (const event of [...early, ...notes]) run.timeline.emit(event)
  return { run, started, earlier, needs, placeholders }
}

/** Installs the operators, if the run has any, and returns their stand-ins. */
async function prepareOperators(
  run: SuperviseOptions,
  started: StartedTarget,
  onStep: (event: StepEvent) => void,
): Promise<string[]> {
  if (!run.operators) return []
  // A kept database would be in the way. A run with operators never reuses one.
  await reuseOrUndoKept(run, started)
  const cluster = await Cluster.connect(started.description)
  const standIns = await installOperators(cluster, run.operators, {
    onStep,
    signal: run.interrupts.first,
  })
  if (!started.owned)
    run.reporter.message('The operator stays on this lab until npx zonefall lab down.')
  return standIns
}

/** Adds the stand-ins of each of the user's setups to a run's options, for its answer. */
function withStandInsListed(
  options: Run['options'],
  setups: readonly PreparedSetup[],
  ofOperators: readonly string[],
): Run['options'] {
  const bySetup = setups
    .filter(({ isGiven }) => isGiven)
    .map(({ name, standIns }) => [name, [...standIns, ...ofOperators]] as const)
    .filter(([, standIns]) => standIns.length > 0)
  return bySetup.length > 0 ? { ...options, standIns: Object.fromEntries(bySetup) } : options
}

function fitToTarget(run: SuperviseOptions, { description }: StartedTarget): SuperviseOptions {
  const { shard, zone } = run.options
  const fit = (all: readonly ScenarioInfo[]): ScenarioInfo[] =>
    fitToZones(all, description.zones, zone)
  const options = shard ? { ...run.options, shard: { ...shard, all: fit(shard.all) } } : run.options
  return { ...run, options, selected: fit(run.selected) }
}

async function openNewRun(
  options: SuperviseOptions,
  started: StartedTarget,
  {
    runId,
    startedAtEpochMs,
    standIns,
    snapshot,
  }: Seen & {
    readonly runId: string
    readonly startedAtEpochMs: number
    readonly standIns: readonly string[]
  },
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
  const kept = await reuseOrUndoKept(options, started)
  const { manifests, access, sizes } = options.options
  // Only the lab has changed since the checks, and it has no snapshot from them.
  const seen = snapshot ?? snapshotOf(cluster)
  // The operators are installed by now.
  const setups = await prepareSetups(
    [...new Set([...setupsOf(options.selected), ...Object.keys(manifests)])],
    { manifests, access, sizes },
    { target, runId, cluster: seen },
  )
  const { refusals, withoutNode } = await checkOnCluster(
    { ...options, operators: undefined },
    { cluster: seen, target, setups, isDeployed: kept !== undefined },
  )
  if (refusals.length > 0) throw asError(refusals, target)
  // The rest of the list comes from the kept run.
  const before = await (kept ? machineSnapshot : takeResourceSnapshot)({
    cluster,
    target,
    runId,
    ownsNamespace: !existing,
    existing: options.options.existing,
  })
  const parallel = await howManyAtOnce(seen, options.selected, {
    run: kept ? { ...options.options, parallel: 1 } : options.options,
    zones: target.zones,
    mayMakeNamespaces: !options.operators && (target.kind === 'lab' || !existing),
    isLab: target.kind === 'lab',
  })
  const dir = join(options.out, runId)
  const run = await createRun(dir, {
    format: 2,
    zonefallVersion: manifest.version,
    runId,
    startedAt: new Date(startedAtEpochMs).toISOString(),
    startedAtEpochMs,
    seed: options.seed,
    target,
    options: withStandInsListed(options.options, setups, standIns),
    selected: [...options.selected],
    stages: planStages(options.selected, { parallel, namespace, runId }),
    supervisor,
    clusterUid: started.clusterUid,
    lockKey: options.target.lockKey,
    isRecorded: true,
    before,
    ...(kept && inheritedFrom(kept, before)),
  })
  if (kept) await takeOver(run, kept)
  for (const text of withoutNode) {
    options.reporter.message(text)
    run.timeline.emit({ kind: NOTICE, text })
  }
  return run
}
