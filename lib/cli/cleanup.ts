import { resolve } from 'node:path'
import type { Command } from 'commander'
import { Interrupts } from '../runner/supervisor/interrupts.ts'
import { findRunsOn, type FoundRuns, restoreRuns } from '../runner/supervisor/restore-runs.ts'
import { RunLease } from '../runner/run/run-lease.ts'
import { findInterruptedRuns, recoverRun, type Recovery } from '../runner/supervisor/recover.ts'
import { lockLab } from '../runner/supervisor/lock-lab.ts'
import { UNREADABLE_HINT } from '../runner/supervisor/recover-others.ts'
import { readRunFolders } from '../runner/run/run-folders.ts'
import type { UnreadableRun } from '../runner/run/run-record.ts'
import { lookAtTarget } from '../runner/preflight/look-at-target.ts'
import { auditTarget } from '../runner/undo/audit.ts'
import { findRunningLab } from '../cluster/targets/running-lab.ts'
import { Cluster } from '../cluster/kube/client/cluster.ts'
import { CleanupError, PreflightError } from '../base/model/errors.ts'
import { printAudit } from './audit.ts'
import { chooseTarget, type TargetOptions } from '../runner/project/choose-target.ts'
import { cleanUpMigration } from './cleanup-migration.ts'

interface CleanupFlags extends TargetOptions {
  readonly run?: string
  readonly out: string
  readonly audit: boolean
  readonly region?: string
  readonly migration?: string
  readonly onlySnapshots: boolean
  readonly discardWrites: boolean
  readonly json?: boolean
}

/** Carries out `zonefall cleanup`. */
export async function cleanUp(flags: CleanupFlags, command: Command): Promise<void> {
  if (flags.audit) return printAudit(flags)
  const { migration } = flags
  if (migration !== undefined) return cleanUpMigration({ ...flags, migration })
  refuseLonely(flags)
  const out = resolve(flags.out)
  const interrupts = new Interrupts()
  interrupts.listen((reason, isSecond) =>
    console.error(
      isSecond
        ? `${reason} again: stopping at once.`
        : `${reason}: ending after this run, whose undo goes on.`,
    ),
  )
  const isBare = command.getOptionValueSource('target') !== 'cli' && flags.context === undefined
  const found = await findRuns({ ...flags, isBare }, out, interrupts.first)
  const { runs: all, lease } = found
  const chosen = all.filter(({ file }) => file.runId.startsWith(flags.run ?? ''))
  const unread = [...(await readRunFolders(out)).unreadable, ...found.unreadable]
    .filter(({ run }) => run.startsWith(flags.run ?? ''))
    .filter(({ text }, at, each) => each.findIndex((one) => one.text === text) === at)
  if (flags.run !== undefined && chosen.length + unread.length === 0) {
    throw new PreflightError(
      `No run ${flags.run} in ${out} or on the target has anything to undo.`,
      {
        hint: `Runs that have: ${all.map(({ file }) => file.runId).join(', ') || 'none'}.`,
      },
    )
  }
  const recoveries: Recovery[] = []
  for (const run of chosen) {
    interrupts.first.throwIfAborted()
    const recovery = await recoverRun(run, {
      signal: interrupts.second,
      tell: (text) => console.error(text),
      ...(lease ? { lease } : {}),
    })
    recoveries.push(recovery)
    if (!flags.json) console.log(recovery.text)
  }
  const hasNothing = unread.length === 0 && recoveries.every(({ outcome }) => outcome === 'gone')
  const strays =
    hasNothing && flags.run === undefined && found.isLabUp
      ? await strayRunsOnLab(flags, interrupts.first)
      : []
  if (flags.json) {
    const answers = recoveries.map(({ run, outcome, text }) => ({
      run: run.file.runId,
      outcome,
      text,
    }))
    const failed = [...unread, ...strays].map((run) => ({ ...run, outcome: 'failed' }))
    console.log(JSON.stringify([...answers, ...failed], null, 2))
  } else if (recoveries.length + unread.length + strays.length === 0) {
    console.log('There is nothing to undo.')
  }
  if (unread.length > 0) {
    throw new CleanupError(unread.map(({ text }) => text).join(' '), {
      hint: UNREADABLE_HINT,
    })
  }
  if (strays.length > 0) {
    throw new CleanupError(strays.map(({ text }) => text).join(' '), {
      hint: 'Name the folder that has its reports with --out. npx zonefall cleanup --audit lists what is left, and npx zonefall lab down removes everything.',
    })
  }
  const left = recoveries.filter(({ outcome }) => !['undone', 'gone'].includes(outcome))
  if (left.length === 0) return
  const text = `${left.length} of ${recoveries.length} runs could not be undone: ${left.map(({ run }) => run.file.runId).join(', ')}.`
  const [{ hint = '' } = {}] = left
  if (left.every(({ outcome }) => outcome === 'refused')) throw new PreflightError(text, { hint })
  throw new CleanupError(text, {
    hint: 'What each still has to undo is in its journal.ndjson.',
  })
}

/**
 * Runs that still need an undo: from the folder, and from the target's records. A run in the folder
 * knows its own cluster, so a bare command undoes it whatever target the settings have.
 */
async function findRuns(
  flags: CleanupFlags & { readonly isBare: boolean },
  out: string,
  signal: AbortSignal,
): Promise<FoundRuns & { readonly lease?: RunLease; readonly isLabUp?: boolean }> {
  if (flags.target === 'lab') {
    // A lab that is down has no records, and is not booted for this.
    const lab = await findRunningLab()
    const { unreadable = [] } = lab ? await restoreRuns({ ...lab, kind: 'lab' }, out, true) : {}
    return { runs: await findInterruptedRuns(out), unreadable, isLabUp: lab !== undefined }
  }
  const runs = flags.isBare ? await findInterruptedRuns(out) : []
  if (runs.length > 0) return { runs, unreadable: [] }
  const target = await chooseTarget(flags)
  const started = await target.start({ onStep: () => undefined, signal })
  const lease = new RunLease(await Cluster.connect(started.description))
  await lease.awaitEnding((text) => console.error(text), signal)
  await lease.check(signal)
  return { ...(await findRunsOn(started, out, true)), lease }
}

/**
 * The runs that have left something on the lab without a record, as those of earlier versions do.
 *
 * @throws PreflightError if a run is active
 */
async function strayRunsOnLab(flags: CleanupFlags, signal: AbortSignal): Promise<UnreadableRun[]> {
  const target = await chooseTarget(flags)
  const lock = await lockLab(target, 'a clean-up')
  try {
    const lab = await lookAtTarget(target)
    if (!lab) return []
    const cluster = await Cluster.connect(lab)
    await new RunLease(cluster).check(signal)
    const { left } = await auditTarget(cluster, lab)
    return [...Map.groupBy(left, ({ run }) => run)].map(([run, things]) => ({
      run,
      // A run with a record would have been undone, if its process had ended.
      text: things.some(({ kind }) => kind === 'change')
        ? `Run ${run} is still active.`
        : `Run ${run} has left ${things.length} things on the lab, but no journal here or there says how to undo them.`,
    }))
  } finally {
    lock.release()
  }
}

/**
 * Refuses options that mean nothing without --migration: a run's snapshots and writes are its own.
 */
function refuseLonely({ onlySnapshots, discardWrites }: CleanupFlags): void {
  if (!onlySnapshots && !discardWrites) return
  const option = onlySnapshots ? '--only-snapshots' : '--discard-writes'
  throw new PreflightError(`${option} needs a migration.`, { hint: 'Name one with --migration.' })
}
