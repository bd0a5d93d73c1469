import type { ServerResponse } from 'node:http'
import type { Death } from '../std/death.ts'

/**
 * The answer to `GET /deaths`, which ends only with the daemon. It has a line of JSON for each part
 * that dies. `lib/cluster/targets/lab-deaths.ts` reads it.
 */
export class DeathNotices {
  readonly #readers = new Set<ServerResponse>()
  /** A reader that comes later must learn that the lab is broken. */
  #fatal = ''

  addReader(response: ServerResponse): void {
    this.#readers.add(response)
    response.once('close', () => this.#readers.delete(response))
    response.flushHeaders()
    response.write(this.#fatal)
  }

  /** @param isFatal whether the lab is useless without this part */
  tell({ what, lastLines, log }: Death, isFatal: boolean): void {
    const line = `${JSON.stringify({ what, lastLines, log, isFatal })}\n`
    if (isFatal) this.#fatal ||= line
    for (const reader of this.#readers) reader.write(line)
  }
}
