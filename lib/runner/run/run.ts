import { mkdir } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { addSetups } from '../../discovery/recognition/known-databases.ts'
import { observeAwsCalls } from '../../cluster/aws/call-log.ts'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { Stage } from '../../base/model/stage.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import type { TimelineEvent } from '../../base/model/timeline.ts'
import { writeFileAtomic } from '../../base/std/atomic-file.ts'
import { addPublicName } from '../../base/std/known-secrets.ts'
import { observeWaits } from '../../base/std/poll.ts'
import { HOW_TO_RUN } from '../../base/model/how-to-run.ts'
import { AwsCallLog } from './aws-call-log.ts'
import { RunRecord } from './run-record.ts'
import { Journal } from './journal.ts'
import { type ResourceSnapshot, type RunFile, runFileSchema, type RunOptions } from './records.ts'
import { placeOfFile } from './stages.ts'
import { Timeline } from './timeline.ts'
import { readStoredJson } from '../../report/stored-data.ts'

/** Names of the files in a run's folder. lib/runner/README.md says which process writes each. */
export const RUN_FILES = {
  run: 'run.json',
  journal: 'journal.ndjson',
  timeline: 'timeline.ndjson',
  results: 'results.ndjson',
  report: 'report.json',
  deployment: 'deployment.json',
  fingerprint: 'deployment.fingerprint',
  logs: 'logs',
  awsCalls: 'logs/aws-calls.ndjson',
} as const

/** The data of a run that all its processes share. */
export interface Run {
  readonly id: string
  /** Replaces `id` in the deployment's labels and names, if an earlier run has kept it. */
  readonly deploymentId?: string | undefined
  readonly dir: string
  readonly seed: string
  /**
   * Start of the run and zero of the timeline, in milliseconds since 1970 on the supervisor's
   * clock.
   */
  readonly startedAtEpochMs: number
  readonly target: TargetDescription
  /** The run's own namespace. A file's `target` may have another. */
  readonly namespace: string
  readonly options: RunOptions
  readonly selected: readonly ScenarioInfo[]
  /**
   * The order and the place of the files. If empty, they run one after another, in the target's
   * namespace.
   */
  readonly stages: readonly Stage[]
  /** The leak list from before. */
  readonly before: ResourceSnapshot
  readonly journal: Journal
  readonly timeline: Timeline
  readonly cluster: Cluster
  /** Closes the files. The cluster's connections end by themselves. */
  close(): void
}

/**
 * Opens the run that this process belongs to. In a worker, `dir` comes from the supervisor in the
 * environment variable ZONEFALL_RUN_DIR.
 *
 * @throws PreflightError outside a run, or if its folder has no readable `run.json`
 */
export async function openRun(
  dir: string | undefined = process.env['ZONEFALL_RUN_DIR'],
): Promise<Run> {
  if (dir === undefined || dir === '') throw new PreflightError(HOW_TO_RUN)
  return openRunAs(resolve(dir), await readRunFile(dir), 'scenario')
}

/** A run for the scenarios of one file: they deploy to the file's namespace. */
export function runOfFile(run: Run, file: string): Run {
  const namespace = placeOfFile(run.stages, file)?.namespace ?? run.target.namespace
  return { ...run, target: { ...run.target, namespace } }
}

/**
 * Creates a run's folder with its `run.json`, which never changes. From then on, any process can
 * undo the run.
 *
 * @throws the file system's error if the folder can't be written; ApiError if the run's record in
 * the cluster can't be written
 */
export async function createRun(dir: string, chosen: RunFile): Promise<Run> {
  const recordedIn = chosen.isRecorded && (await RunRecord.home(await connect(chosen), chosen))
  const file = recordedIn === undefined ? chosen : { ...chosen, recordedIn }
  await mkdir(join(dir, RUN_FILES.logs), { recursive: true })
  // The file contains the lab's own keys.
  await writeFileAtomic(join(dir, RUN_FILES.run), `${JSON.stringify(file, null, 2)}\n`, {
    mode: 0o600,
  })
  const run = await openRunAs(resolve(dir), file, 'supervisor')
  if (file.isRecorded) await RunRecord.create(run.cluster, file)
  return run
}

/**
 * Reads `run.json`.
 *
 * @throws PreflightError if it is absent or doesn't match this version's schema
 */
export async function readRunFile(dir: string): Promise<RunFile> {
  const file = await readStoredJson(join(dir, RUN_FILES.run), runFileSchema)
  if (file) return file
  throw new PreflightError(`${dir} is not the folder of a run: it has no run.json.`, {
    hint: HOW_TO_RUN,
  })
}

/**
 * Opens a run with this content of its `run.json`. The kubeconfig in the file may be out of date.
 *
 * @param dir absolute path
 */
export async function openRunAs(
  dir: string,
  file: RunFile,
  source: TimelineEvent['source'],
): Promise<Run> {
  // A Secret may hold the region, for instance.
  for (const name of [file.target.context, ...file.target.zones.map((zone) => zone.name)])
    addPublicName(name)
  addSetups(file.options.databases)
  const timeline = new Timeline(join(dir, RUN_FILES.timeline), file.startedAtEpochMs, source)
  observeWaits(timeline)
  const awsCalls = new AwsCallLog(join(dir, RUN_FILES.awsCalls), file.startedAtEpochMs, source)
  observeAwsCalls((call) => awsCalls.write(call))
  const cluster = await connect(file)
  const record = file.isRecorded ? new RunRecord(cluster, file) : undefined
  const journal = new Journal(join(dir, RUN_FILES.journal), record)
  return {
    id: file.runId,
    deploymentId: file.deploymentId,
    dir,
    seed: file.seed,
    startedAtEpochMs: file.startedAtEpochMs,
    target: file.target,
    namespace: file.target.namespace,
    options: file.options,
    selected: file.selected,
    stages: file.stages ?? [],
    before: file.before,
    journal,
    timeline,
    cluster,
    close: () => {
      observeWaits(undefined)
      observeAwsCalls(undefined)
      awsCalls.close()
      timeline.close()
      journal.close()
    },
  }
}

function connect({ target: { kubeconfig, context } }: RunFile): Promise<Cluster> {
  return Cluster.connect({ kubeconfig, context })
}
