import { mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import type { TimelineEvent } from '../../base/model/timeline.ts'
import { NdjsonAppender } from '../../base/std/ndjson.ts'
import type { AwsCall } from '../../cluster/aws/call-log.ts'
import { scenarioOfContext } from './timeline.ts'

/** Writes a process's calls to AWS into the run's folder. A run without calls gets no file. */
export class AwsCallLog {
  readonly #file: NdjsonAppender
  readonly #startedAtEpochMs: number
  readonly #source: TimelineEvent['source']

  constructor(path: string, startedAtEpochMs: number, source: TimelineEvent['source']) {
    this.#file = new NdjsonAppender(path)
    this.#startedAtEpochMs = startedAtEpochMs
    this.#source = source
  }

  write({ startedAtEpochMs, ...call }: AwsCall): void {
    const line = {
      time: new Date(startedAtEpochMs).toISOString(),
      atMs: Math.round(startedAtEpochMs - this.#startedAtEpochMs),
      source: this.#source,
      scenario: scenarioOfContext(),
      ...call,
    }
    try {
      // A run that was restored from its record in the cluster has no folder of logs.
      mkdirSync(dirname(this.#file.path), { recursive: true })
      this.#file.append(line, { durable: false })
    } catch {
      // A full disk must not fail the call, which may be an undo. The timeline reports the disk.
    }
  }

  close(): void {
    this.#file.close()
  }
}
