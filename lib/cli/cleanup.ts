import { resolve } from 'node:path'
import type { Command } from 'commander'
import { Interrupts } from '../runner/supervisor/interrupts.ts'
import { findRunsOn } from '../runner/supervisor/restore-runs.ts'
import { RunLease } from '../runner/run/run-lease.ts'
import {
  findInterruptedRuns,
  type InterruptedRun,
  recoverRun,
  type Recovery,
} from '../runner/supervisor/recover.ts'
import { findUnreadableRuns } from '../runner/run/unreadable-runs.ts'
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
  const { all, lease } = await findRuns({ ...flags, isBare }, out, interrupts.first)
  const chosen = all.filter(({ file }) => file.runId.startsWith(flags.run ?? ''))
  const unread = (await findUnreadableRuns(out)).filter(({ run }) =>
    run.startsWith(flags.run ?? ''),
  )
  if (flags.run !== undefined && chosen.length + unread.length === 0) {
    throw new PreflightError(`No run ${flags.run} in ${out} has anything to undo.`, {
      hint: `Runs that have: ${all.map(({ file }) => file.runId).join(', ') || 'none'}.`,
    })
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
  if (flags.json) {
    const answers = recoveries.map(({ run, outcome, text }) => ({
      run: run.file.runId,
      outcome,
      text,
    }))
    const failed = unread.map((run) => ({ ...run, outcome: 'failed' }))
    console.log(JSON.stringify([...answers, ...failed], null, 2))
  } else if (recoveries.length + unread.length === 0) {
    console.log('There is nothing to undo.')
  }
  if (unread.length > 0) {
    throw new CleanupError(unread.map(({ text }) => text).join(' '), {
      hint: 'Run cleanup with that version. Its changes are in its journal.ndjson.',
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
 * Runs that still need an undo: from the folder and, on a shared cluster, from its records. A run in
 * the folder knows its own cluster, so a bare command undoes it whatever target the settings have.
 */
async function findRuns(
  flags: CleanupFlags & { readonly isBare: boolean },
  out: string,
  signal: AbortSignal,
): Promise<{ readonly all: readonly InterruptedRun[]; readonly lease?: RunLease }> {
  if (flags.target === 'lab' || flags.isBare) {
    const all = await findInterruptedRuns(out)
    if (flags.target === 'lab' || all.length > 0) return { all }
  }
  const target = await chooseTarget(flags)
  const started = await target.start({ onStep: () => undefined, signal })
  const lease = new RunLease(await Cluster.connect(started.description))
  await lease.check(signal)
  return { all: await findRunsOn(started, out, true), lease }
}

/**
 * Refuses options that mean nothing without --migration: a run's snapshots and writes are its own.
 */
function refuseLonely({ onlySnapshots, discardWrites }: CleanupFlags): void {
  if (!onlySnapshots && !discardWrites) return
  const option = onlySnapshots ? '--only-snapshots' : '--discard-writes'
  throw new PreflightError(`${option} needs a migration.`, { hint: 'Name one with --migration.' })
}
