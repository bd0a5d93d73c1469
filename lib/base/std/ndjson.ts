import {
  closeSync,
  fsyncSync,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  writeSync,
} from 'node:fs'
import { isErrno } from './errno.ts'

/**
 * Appends records to a file with one JSON text per line. Several processes may append to the same
 * file: it is opened with O_APPEND, and each line is one write. If any of them left a
 * half-written line, a newline closes it first, so that it doesn't spoil the next record.
 */
export class NdjsonAppender {
  readonly path: string
  #fd: number | undefined

  constructor(path: string) {
    this.path = path
  }

  /**
   * Appends one record; with `durable` it has reached the disk when this returns. Synchronous, so
   * that nothing else of this process happens in between.
   */
  append(record: unknown, options: { readonly durable: boolean }): void {
    const fd = (this.#fd ??= openSync(this.path, 'a+', 0o644))
    const line = Buffer.from(`${endsInsideLine(fd) ? '\n' : ''}${JSON.stringify(record)}\n`)
    let written = 0
    while (written < line.length) written += writeSync(fd, line, written)
    if (options.durable) fsyncSync(fd)
  }

  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd)
    this.#fd = undefined
  }
}

function endsInsideLine(fd: number): boolean {
  const { size } = fstatSync(fd)
  const last = Buffer.alloc(1)
  return size > 0 && readSync(fd, last, 0, 1, size - 1) === 1 && last[0] !== 0x0a
}

/** The readable records of a file, and the number of torn lines. */
export interface NdjsonContent<T> {
  readonly records: readonly T[]
  readonly torn: number
  /** The numbers of the lines, from 1, that are neither JSON nor the beginning of a record. */
  readonly damaged: readonly number[]
}

/**
 * Reads a file of records, also after an editor has added a BOM or CRLF. A line that a kill or a full
 * disk has torn is dropped and counted, and the others are kept. An absent file holds none.
 *
 * @param check turns a parsed line into a record, or throws an error that says what is wrong
 */
export function readNdjson<T>(
  path: string,
  check: (value: unknown, line: number) => T,
): NdjsonContent<T> {
  let text = ''
  try {
    text = readFileSync(path, 'utf8')
  } catch (error) {
    if (!isErrno(error, 'ENOENT')) throw error
  }
  const records: T[] = []
  const damaged: number[] = []
  let torn = 0
  for (const [index, line] of text.split('\n').entries()) {
    const parsed = parseLine(line)
    if (parsed === 'torn') torn += 1
    else if (parsed === 'damaged') damaged.push(index + 1)
    else if (parsed !== 'empty') records.push(check(parsed.value, index + 1))
  }
  return { records, torn, damaged }
}

/** The value in one line of such a file, or why it has none. */
export function parseLine(line: string): { value: unknown } | 'empty' | 'torn' | 'damaged' {
  // This also removes a BOM.
  const text = line.trim()
  if (text === '') return 'empty'
  try {
    return { value: JSON.parse(text) }
  } catch {
    return isTorn(text) ? 'torn' : 'damaged'
  }
}

/** Whether a line begins a record and doesn't end it. After a power cut, it may consist of zeros. */
function isTorn(line: string): boolean {
  if (line.replaceAll('\0', '') === '') return true
  const outsideTexts = line.replaceAll(/\\./g, '').replaceAll(/"[^"]*"/g, '')
  const isOpen =
    outsideTexts.includes('"') || outsideTexts.split('{').length > outsideTexts.split('}').length
  return line.startsWith('{') && isOpen
}
