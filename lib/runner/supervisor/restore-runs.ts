import { existsSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { writeFileAtomic } from '../../base/std/atomic-file.ts'
import type { StartedTarget } from '../../cluster/targets/target.ts'
import type { RunFile } from '../run/records.ts'
import { findInterruptedRuns, type InterruptedRun } from './recover.ts'
import { RUN_FILES } from '../run/run.ts'
import { type RecordedRun, RunRecord } from '../run/run-record.ts'

/**
 * The dead runs of all machines on a shared cluster. Creates the folders of those from other
 * machines, so that this machine can undo them. The cluster has the records of active runs too, so
 * call this only if no run uses the cluster.
 *
 * @param out folder for runs' folders
 * @param withKept whether to create folders for runs with `--keep`
 * @returns youngest first; with this machine's present way to the cluster, which may have changed
 * since the run
 */
export async function findRunsOn(
  { description, clusterUid }: Pick<StartedTarget, 'description' | 'clusterUid'>,
  out: string,
  withKept = false,
): Promise<InterruptedRun[]> {
  const records = await RunRecord.list(await Cluster.connect(description))
  for (const record of records) {
    const dir = join(out, record.file.runId)
    if (existsSync(join(dir, RUN_FILES.run)) || (record.isKept && !withKept)) continue
    await restore(dir, record, description)
  }
  const kept = new Set(records.flatMap(({ file, isKept }) => (isKept ? file.runId : [])))
  const found = await findInterruptedRuns(out)
  return found
    .filter(({ file }) => file.clusterUid === clusterUid && file.target.kind !== 'lab')
    .map((run) => ({
      ...run,
      file: reachedBy(description, run.file),
      // A folder that was copied during the run doesn't show that the run ended well.
      state: kept.has(run.file.runId) ? 'kept' : run.state,
    }))
}

async function restore(
  dir: string,
  { file, journal }: RecordedRun,
  description: TargetDescription,
): Promise<void> {
  await mkdir(dir, { recursive: true })
  const lines = journal.map((entry) => `${JSON.stringify(entry)}\n`)
  await writeFileAtomic(join(dir, RUN_FILES.journal), lines.join(''))
  // This file comes last, because it makes the folder a run's.
  const text = `${JSON.stringify(reachedBy(description, withoutProfile(file)), null, 2)}\n`
  await writeFileAtomic(join(dir, RUN_FILES.run), text, { mode: 0o600 })
}

/** Another machine has other profiles. */
function withoutProfile(file: RunFile): RunFile {
  if (!file.target.aws) return file
  const { profile: _theirs, ...aws } = file.target.aws
  return { ...file, target: { ...file.target, aws } }
}

function reachedBy({ kubeconfig, context, aws: own }: TargetDescription, file: RunFile): RunFile {
  const { aws } = file.target
  const profile = own?.profile === undefined ? {} : { profile: own.profile }
  return {
    ...file,
    target: {
      ...file.target,
      kubeconfig,
      context,
      ...(aws ? { aws: { ...aws, ...profile } } : {}),
    },
  }
}
