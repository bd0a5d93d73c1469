import { z } from 'zod'
import { isLaunchRefused } from '../../cluster/aws/launch.ts'
import { isRefused as isRefusedByAws } from '../../cluster/aws/refused.ts'
import {
  dueChanges,
  type JournalEntry,
  type Undo,
  type UndoScope,
} from '../../base/model/journal.ts'
import { refusalOf } from '../../cluster/kube/client/cluster.ts'
import { uninterrupted } from '../../base/std/deadline.ts'
import { randomLetters } from '../../base/std/ids.ts'
import { NdjsonAppender } from '../../base/std/ndjson.ts'
import { journalEntrySchema } from '../../base/model/journal.ts'
import type { RunRecord } from './run-record.ts'
import { scenarioOfContext } from './timeline.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { readJournalAs } from '../../report/records.ts'
import { waitingForWebhooks } from '../../cluster/kube/client/transient.ts'

export interface Change {
  /**
   * Default: the scenario that this code runs in. For a file's deployment it may be the file's
   * stem.
   */
  readonly scenario?: string
  /** Default `scenario`. */
  readonly scope?: UndoScope
  /** One sentence: `cordon node ip-10-0-1-10`. */
  readonly action: string
  readonly undo: Undo
}

/** A change that is not known to be undone. */
export interface PendingUndo {
  readonly id: string
  readonly scenario: string
  readonly scope: UndoScope
  readonly action: string
  readonly undo: Undo
  /** UID of the created object; undefined if the answer to its creation was lost. */
  readonly uid?: string
  /** Number of failed attempts to undo it. */
  readonly failures: number
}

/** Undos of changes that EventBridge Scheduler, FIS or ARC can refuse. */
const MADE_BY_AWS: ReadonlySet<Undo['kind']> = new Set([
  'delete-schedule',
  'stop-experiment',
  'cancel-zonal-shift',
])

/**
 * Writes `journal.ndjson`: the intent before the change, and the outcome after it. Each entry is
 * fsynced before anything else happens. Several processes of a run append to one journal. The
 * run's record in the cluster also gets each intent before the change.
 */
export class Journal {
  readonly path: string
  readonly #file: NdjsonAppender
  readonly #record: RunRecord | undefined

  constructor(path: string, record?: RunRecord) {
    this.path = path
    this.#file = new NdjsonAppender(path)
    this.#record = record
  }

  /**
   * Records a change with its undo, then makes it. If `change` throws, the change may still have
   * happened, so its undo stays due. There are two exceptions: a creation that the API server or
   * AWS refused for good, and a launch that EC2 has no capacity for. These have certainly not
   * happened.
   *
   * @throws the error of `change`; before the change, the error if the cluster's record can't be
   * written
   */
  change<T>(
    what: Change,
    change: () => Promise<T>,
  ): Promise<{ readonly id: string; readonly value: T }> {
    // A scenario that has reached its time limit changes nothing more.
    return uninterrupted(() => waitingForWebhooks(() => this.#change(what, change)))
  }

  async #change<T>(
    what: Change,
    change: () => Promise<T>,
  ): Promise<{ readonly id: string; readonly value: T }> {
    const id = randomLetters(10)
    const intent: JournalEntry = {
      step: 'intent',
      id,
      at: now(),
      scenario: what.scenario ?? scenarioOfContext() ?? '',
      scope: what.scope ?? 'scenario',
      action: what.action,
      undo: what.undo,
    }
    this.#append(intent)
    const isRecorded = this.#record !== undefined && what.undo.kind !== 'none'
    if (isRecorded) await this.#recordFirst(intent)
    let value: T
    try {
      value = await change()
    } catch (error) {
      // These changes consist of one call. Other changes may be half done, and their undos do no
      // harm.
      const isRefused =
        (what.undo.kind === 'delete-object' && refusalOf(error) !== undefined) ||
        (what.undo.kind === 'terminate-launched' && isLaunchRefused(error)) ||
        (MADE_BY_AWS.has(what.undo.kind) && isRefusedByAws(error))
      const step = isRefused ? 'refused' : 'uncertain'
      this.#append({ step, id, at: now(), error: messageOf(error) })
      if (isRecorded && isRefused) this.#recordLater(id, undefined)
      throw error
    }
    const uid = what.undo.kind === 'delete-object' ? uidOf(value) : undefined
    const changed: JournalEntry = {
      step: 'changed',
      id,
      at: now(),
      ...(uid === undefined ? {} : { uid }),
    }
    this.#append(changed)
    if (isRecorded && uid !== undefined) this.#recordLater(id, [intent, changed])
    return { id, value }
  }

  /** Records that a change was undone. */
  undone(id: string): void {
    const entry: JournalEntry = { step: 'undone', id, at: now() }
    this.#append(entry)
    if (!this.#record) return
    const before = readJournal(this.path).filter((own) => own.id === id)
    const stays = before.some((own) => own.step === 'intent' && STAY_IN_RECORD.has(own.undo.kind))
    this.#recordLater(id, stays ? before : undefined)
  }

  /** Records that an undo failed. It stays due. */
  undoFailed(id: string, error: unknown): void {
    this.#append({ step: 'undo-failed', id, at: now(), error: messageOf(error) })
  }

  /**
   * Adds the entries of the cluster's record that this journal lacks. A copy that was made during
   * the run lacks the later changes.
   */
  add(recorded: readonly JournalEntry[]): void {
    const own = new Set(readJournal(this.path).map(({ id, step }) => `${id} ${step}`))
    for (const entry of recorded) {
      if (!own.has(`${entry.id} ${entry.step}`)) this.#append(entry)
    }
  }

  /** Takes over changes of another run, also into this run's record in the cluster. */
  async adopt(entries: readonly JournalEntry[]): Promise<void> {
    this.add(entries)
    const byId = [...Map.groupBy(entries, ({ id }) => id)]
    await Promise.all(byId.flatMap(([id, own]) => this.#record?.write(id, own) ?? []))
  }

  /** All changes that still have to be undone, youngest first. Undo them in this order. */
  pending(): PendingUndo[] {
    return pendingOf(readJournal(this.path))
  }

  /**
   * Deletes the record in the cluster if everything is undone.
   *
   * @param isKept marks the rest as kept, so that the next run doesn't undo it
   */
  async closeRecord(isKept: boolean): Promise<void> {
    if (this.pending().length === 0) await this.#record?.delete()
    else if (isKept) await this.#record?.keep()
  }

  close(): void {
    this.#file.close()
  }

  async #recordFirst(intent: JournalEntry): Promise<void> {
    try {
      await this.#record?.write(intent.id, [intent])
    } catch (error) {
      this.#append({ step: 'refused', id: intent.id, at: now(), error: messageOf(error) })
      throw error
    }
  }

  /** If this fails, a change may be undone twice, which does no harm. */
  #recordLater(id: string, entries: readonly JournalEntry[] | undefined): void {
    this.#record?.write(id, entries).catch(() => undefined)
  }

  #append(entry: JournalEntry): void {
    this.#file.append(entry, { durable: true })
  }
}

/**
 * A recovery reads changes of these kinds even if they are undone; see `resumeProcesses` and
 * `withoutReplacements`.
 */
const STAY_IN_RECORD: ReadonlySet<Undo['kind']> = new Set(['resume-processes', 'await-replacement'])

const createdObject = z.looseObject({ metadata: z.looseObject({ uid: z.string() }) })

function uidOf(value: unknown): string | undefined {
  return createdObject.safeParse(value).data?.metadata.uid
}

/** All entries of a journal. See `readJournalAs`. */
export function readJournal(path: string): readonly JournalEntry[] {
  return readJournalAs(path, journalEntrySchema)
}

/** The changes of a journal that still have to be undone, youngest first. */
export function pendingOf(entries: readonly JournalEntry[]): PendingUndo[] {
  const byId = Map.groupBy(entries, ({ id }) => id)
  return dueChanges(entries).flatMap((due): PendingUndo[] => {
    const own = byId.get(due) ?? []
    const intent = own.find((entry) => entry.step === 'intent')
    if (!intent) return []
    const { id, scenario, scope, action, undo } = intent
    const uid = own.findLast((entry) => entry.step === 'changed')?.uid
    const failures = own.filter(({ step }) => step === 'undo-failed').length
    return [{ id, scenario, scope, action, undo, failures, ...(uid === undefined ? {} : { uid }) }]
  })
}

function now(): string {
  return new Date().toISOString()
}
