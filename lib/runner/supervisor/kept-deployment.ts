import { scryptSync } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { NOTICE } from '../../base/model/timeline.ts'
import { writeFileAtomic } from '../../base/std/atomic-file.ts'
import { Cluster, orAbsent } from '../../cluster/kube/client/cluster.ts'
import type { StartedTarget } from '../../cluster/targets/target.ts'
import { setupManifests, setupsOf } from '../project/setup-manifests.ts'
import { Journal, pendingOf, type PendingUndo, readJournal } from '../run/journal.ts'
import type { ResourceSnapshot, RunFile } from '../run/records.ts'
import { type Run, RUN_FILES } from '../run/run.ts'
import { readRunFolders } from '../run/run-folders.ts'
import { RunRecord } from '../run/run-record.ts'
import { undoRuns } from './recover-others.ts'
import type { InterruptedRun } from './recover.ts'
import type { SuperviseOptions } from './supervise-options.ts'

type Choice = Pick<Run, 'selected' | 'options'>

/** The finished runs with `--keep` whose changes are still there. */
export async function findKeptRuns(out: string): Promise<InterruptedRun[]> {
  return (await readRunFolders(out)).runs.flatMap((run): InterruptedRun[] =>
    run.file.options.keep && existsSync(join(run.dir, RUN_FILES.report))
      ? [{ ...run, state: 'kept' }]
      : [],
  )
}

/**
 * Looks for kept runs that have deployed this run's setups in its namespace on the lab. Returns the
 * one whose deployment can be reused, or else undoes them. The caller must hold the lab's lock.
 *
 * @throws PreflightError if one can't be undone
 */
export async function reuseOrUndoKept(
  run: SuperviseOptions,
  { clusterUid, description: target }: StartedTarget,
): Promise<InterruptedRun | undefined> {
  if (target.kind !== 'lab' || run.options.existing) return undefined
  const setups = setupsOf(run.selected)
  const onLab = (await findKeptRuns(run.out)).filter(({ file }) => file.clusterUid === clusterUid)
  const inTheWay = onLab.filter(
    ({ file }) =>
      file.target.namespace === target.namespace &&
      setupsOf(file.selected).some((setup) => setups.includes(setup)),
  )
  const [kept] = inTheWay
  if (!kept) return undefined
  // The kept run's leak list lacks what later runs have kept.
  const why = onLab.some(({ file }) => file.startedAt > kept.file.startedAt)
    ? 'a later run has kept something too'
    : (whyNeedsNew(run) ?? whyNeedsNew(kept.file) ?? (await whyChanged(run, kept)))
  if (why === undefined) {
    run.reporter.message(reuseText(kept))
    return kept
  }
  run.reporter.message(`Replacing what run ${kept.file.runId} has kept, because ${why}.`)
  await undoRuns(inTheWay.toReversed(), run)
  return undefined
}

/** Why a run shares no deployment with another run; undefined if it may. */
function whyNeedsNew({ selected, options }: Choice): string | undefined {
  if (options.fresh) return 'of --fresh'
  // A query may have changed a setting of the servers, and no object would show that.
  if (selected.some(({ options: own }) => own.eachZone ?? own.zoneLoss)) {
    return 'an answer about the loss of a zone needs a deployment of its own'
  }
  if (options.operators?.length) return 'each run installs its own operators'
  if (options.sabotage !== undefined) return 'of the planted defect'
  return setupsOf(selected).length > 1 ? 'a run with several setups shares none' : undefined
}

async function whyChanged(run: Choice, { dir, file }: InterruptedRun): Promise<string | undefined> {
  const stored = await readFile(join(dir, RUN_FILES.fingerprint), 'utf8').catch(() => undefined)
  if (stored === undefined || !existsSync(join(dir, RUN_FILES.deployment))) {
    return 'its scenarios may have damaged the database'
  }
  const pending = pendingOf(readJournal(join(dir, RUN_FILES.journal)))
  const now = await fingerprint(run, await Cluster.connect(file.target), pending)
  return now === stored.trim()
    ? undefined
    : 'the manifests, the settings or the deployed objects differ'
}

/** Lets the next run find out whether this run's deployment is unchanged. */
export async function recordKept(run: Run): Promise<void> {
  if (!run.options.keep || run.target.kind !== 'lab') return
  if (!existsSync(join(run.dir, RUN_FILES.deployment))) return
  const pending = run.journal.pending()
  // What a single scenario has left, such as a snapshot or a fault, would be in the next one's way.
  if (pending.some(({ scenario }) => run.selected.some(({ id }) => id === scenario))) return
  const path = join(run.dir, RUN_FILES.fingerprint)
  await writeFileAtomic(path, await fingerprint(run, run.cluster, pending), { mode: 0o600 })
}

/** Covers the manifests, the settings and the live objects. The hash is slow, because they have passwords. */
async function fingerprint(
  { selected, options }: Choice,
  cluster: Cluster,
  pending: readonly PendingUndo[],
): Promise<string> {
  const [setup = ''] = setupsOf(selected)
  const manifests = (await setupManifests(setup, options.manifests)).map(({ object }) => object)
  const created = pending.flatMap(({ undo }) => (undo.kind === 'delete-object' ? [undo] : []))
  const live = await Promise.all(
    created.map(async ({ apiVersion, objectKind: kind, name, namespace = '' }) => {
      const found = await orAbsent(
        cluster.objects.read({ apiVersion, kind, metadata: { name, namespace } }),
      )
      return { ...found, metadata: found?.metadata?.uid, status: undefined }
    }),
  )
  const text = JSON.stringify([manifests, options.access?.[setup], live])
  return scryptSync(text, pending.map(({ id }) => id).join(','), 32).toString('hex')
}

/** The fields of `run.json` for a run that takes over a deployment, and so must also remove it. */
export function inheritedFrom(
  { file }: InterruptedRun,
  now: ResourceSnapshot,
): Pick<RunFile, 'before' | 'deploymentId'> {
  // A fault may have replaced a machine since.
  const machines = Object.entries(now).filter(([kind]) => ['Node', 'Instance'].includes(kind))
  return {
    deploymentId: file.deploymentId ?? file.runId,
    before: { ...file.before, ...Object.fromEntries(machines) },
  }
}

/** Moves a kept run's changes into this run's journal. After a crash, at least one journal has each. */
export async function takeOver(
  run: Pick<Run, 'dir' | 'journal' | 'timeline' | 'cluster'>,
  kept: InterruptedRun,
): Promise<void> {
  const journal = new Journal(join(kept.dir, RUN_FILES.journal))
  try {
    const due = new Set(journal.pending().map(({ id }) => id))
    await run.journal.adopt(readJournal(journal.path).filter(({ id }) => due.has(id)))
    await rename(join(kept.dir, RUN_FILES.deployment), join(run.dir, RUN_FILES.deployment))
    await new RunRecord(run.cluster, kept.file).delete()
    for (const id of due) journal.undone(id)
  } finally {
    journal.close()
  }
  run.timeline.emit({
    kind: NOTICE,
    text: reuseText(kept),
  })
}

function reuseText({ file }: InterruptedRun): string {
  return `Run ${file.runId} has kept the database, with its data. --fresh deploys a new one.`
}
