import { renameSync, writeFileSync } from 'node:fs'
import type { Reporter, TestCase, TestSpecification } from 'vitest/node'
import { PROGRESS_VARIABLE, type Progress } from './progress.ts'

/** Keeps vitest's counts so far in the file that a step reads with `readProgress`. */
// oxlint-disable-next-line import/no-default-export -- vitest loads a reporter in this way.
export default class ProgressReporter implements Reporter {
  readonly #now: Progress = { files: 0, filesDone: 0, passed: 0, failed: 0 }

  onTestRunStart(files: readonly TestSpecification[]): void {
    this.#now.files = files.length
    this.#write()
  }

  onTestCaseResult(test: TestCase): void {
    const { state } = test.result()
    if (state === 'passed' || state === 'failed') this.#now[state] += 1
    this.#write()
  }

  onTestModuleEnd(): void {
    this.#now.filesDone += 1
    this.#write()
  }

  #write(): void {
    const file = process.env[PROGRESS_VARIABLE]
    if (file === undefined) return
    writeFileSync(`${file}.new`, JSON.stringify(this.#now))
    renameSync(`${file}.new`, file)
  }
}
