import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { LabError } from './lab-error.ts'

const LAST_LINES = 5
const LINE_LENGTH = 400
/** A log can have hundreds of megabytes. */
const LAST_BYTES = 16_384

/** The error for a part of the lab that has ended by itself. It quotes the end of the part's log. */
export class Death extends LabError {
  /** The message without the quote. */
  readonly what: string
  readonly lastLines: readonly string[]

  constructor(part: string, how: string, log: string) {
    const what = `${part} of the lab ended by itself (${how})`
    const lines = lastLines(log).map((line) => line.slice(0, LINE_LENGTH))
    const quoted = lines.map((line) => `\n    ${line}`).join('')
    super(lines.length === 0 ? what : `${what}. Its last lines are:${quoted}`, {
      hint: 'Read the log, then `zonefall lab down` and start again.',
      log,
    })
    this.what = what
    this.lastLines = lines
  }
}

function lastLines(log: string): string[] {
  let file: number | undefined
  try {
    file = openSync(log, 'r')
    const end = Buffer.alloc(LAST_BYTES)
    const length = readSync(file, end, { position: Math.max(0, fstatSync(file).size - LAST_BYTES) })
    return end.toString('utf8', 0, length).split('\n').filter(Boolean).slice(-LAST_LINES)
  } catch {
    // The death is still news without its log.
    return []
  } finally {
    if (file !== undefined) closeSync(file)
  }
}
