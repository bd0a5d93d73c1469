import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A private temporary folder, which is made when it is first needed. */
export class Scratch {
  #folder: string | undefined
  #count = 0

  get folder(): string {
    return (this.#folder ??= realpathSync(mkdtempSync(join(tmpdir(), 'zonefall-survey-'))))
  }

  newPath(): string {
    this.#count += 1
    return join(this.folder, String(this.#count))
  }

  remove(): void {
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true })
  }
}
