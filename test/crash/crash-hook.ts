import { spawn } from 'node:child_process'
import { appendFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { z } from 'zod'
import { NdjsonAppender } from '../../lib/base/std/ndjson.ts'
import { journalEntrySchema, type Undo } from '../../lib/base/model/journal.ts'
import { RUN_FILES } from '../../lib/runner/run/run.ts'

/**
 * The step at which a process is killed: a number from 1, or its name. If absent, none is killed.
 */
export const CRASH_AT = 'ZONEFALL_CRASH_AT'
/** A planted defect, by its name in `CRASH_DEFECTS`. */
export const CRASH_DEFECT = 'ZONEFALL_CRASH_DEFECT'
/** Shortens the time after which a fault ends by itself. */
export const CRASH_LIMIT_MINUTES = 'ZONEFALL_CRASH_LIMIT_MINUTES'
/** The file with the steps that a run has reached. The last one is where it was killed. */
const STEPS_FILE = 'crash-steps.ndjson'

/**
 * Defects that must make a crash test fail, which proves that it works. Changes are made without an
 * intent in the journal; changes are recorded as undone that are not; a process of the run outlives
 * its supervisor; the scenario fails before its fault is observed.
 */
export const CRASH_DEFECTS = [
  'intent-not-written',
  'undo-left-out',
  'worker-lives-on',
  'fault-not-observed',
] as const
export type CrashDefect = (typeof CRASH_DEFECTS)[number]

/**
 * The steps of a change that have names: its intent is written, its call is made, and it is taken back.
 * After the other two, the journal says what has happened, and the next change's steps follow.
 */
export const MOMENTS = ['intended', 'made', 'reverted'] as const

export function stepName(kind: Undo['kind'], moment: (typeof MOMENTS)[number]): string {
  return `${kind}/${moment}`
}

/** How long a process stops and waits to be killed. */
const STAND_STILL_MS = 60_000

/**
 * Counts and records the steps of a run's journal, and kills a process with SIGKILL at the chosen
 * step. A step is a moment at which a crash can happen: an intent is written, but its call is not
 * made; a call is made, but not recorded; it is recorded; an undo is in effect, but not recorded;
 * it is recorded.
 */
export class CrashHook {
  #at: string
  readonly #victim: number
  /** The intents, by their ids. */
  readonly #intents = new Map<string, { readonly action: string; readonly undo: Undo }>()
  #reached = 0

  /** @param victim process id of the supervisor, or of the process that cleans up */
  constructor(victim: number) {
    this.#at = process.env[CRASH_AT] ?? ''
    this.#victim = victim
  }

  /** Wraps the one function that writes all journals of this process. */
  install(): this {
    // Called below with the `this` that it belongs to.
    // oxlint-disable-next-line typescript/unbound-method
    const write = NdjsonAppender.prototype.append
    const around = this.#around.bind(this)
    NdjsonAppender.prototype.append = function append(record, options) {
      if (basename(this.path) !== RUN_FILES.journal) return write.call(this, record, options)
      return around(
        dirname(this.path),
        record,
        () => write.call(this, record, options),
        (more) => write.call(this, more, options),
      )
    }
    return this
  }

  /**
   * Kills nothing from now on. After a scenario has failed, its undo has steps too, and a kill at
   * one of them would hide the failure.
   */
  disarm(): void {
    this.#at = ''
  }

  /** Counts one step. If it is the chosen one, the victim is killed here. */
  step(dir: string, text: string, meanwhile: 'stand still' | 'go on', name = text): void {
    if (text === OBSERVED && process.env[CRASH_DEFECT] === 'fault-not-observed') {
      throw new Error('The fault was not observed (planted).')
    }
    this.#reached += 1
    const line = JSON.stringify({ step: this.#reached, name, text, meanwhile })
    appendFileSync(join(dir, STEPS_FILE), `${line}\n`)
    if (![String(this.#reached), name].includes(this.#at)) return
    if (process.env[CRASH_DEFECT] === 'worker-lives-on') {
      spawn('sleep', ['60'], { detached: true, stdio: 'ignore' }).unref()
    }
    process.kill(this.#victim, 'SIGKILL')
    // Independent processes go on until they notice that the supervisor is gone. If this process
    // stops here, another member of its process group has to end it.
    if (meanwhile === 'stand still') {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STAND_STILL_MS)
    }
  }

  #around(dir: string, record: unknown, write: () => void, note: (more: unknown) => void): void {
    const { step, id, at, ...entry } = journalEntrySchema.parse(record)
    if ('undo' in entry) {
      this.#intents.set(id, entry)
      const defect = process.env[CRASH_DEFECT]
      if (defect !== 'intent-not-written') write()
      if (defect === 'undo-left-out') note({ step: 'undone', id, at })
      const name = stepName(entry.undo.kind, 'intended')
      return this.step(dir, `intent written: ${entry.action}`, 'stand still', name)
    }
    const { action = id, undo } = this.#intents.get(id) ?? {}
    const isUndo = step === 'undone' || step === 'undo-failed'
    const name = stepName(undo?.kind ?? 'none', isUndo ? 'reverted' : 'made')
    this.step(
      dir,
      `${isUndo ? 'taken back' : 'call made'}, not noted: ${action}`,
      'stand still',
      name,
    )
    write()
    return this.step(dir, `noted as ${step}: ${action}`, 'go on')
  }
}

/** The step at which a fault is in effect. */
export const OBSERVED = 'observed'

export const crashStepSchema = z.object({ step: z.int(), name: z.string(), text: z.string() })
export type CrashStep = z.infer<typeof crashStepSchema>
export { STEPS_FILE as CRASH_STEPS_FILE }
