import { createHash } from 'node:crypto'
import { appendFile, readFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { isErrno } from '../base/std/errno.ts'
import { UnreadableError } from '../report/stored-data.ts'

/*
 * Tells the files that zonefall has written from those that a person has edited since. Some of them
 * are JSON, which has no comments, so their checksums are in a file beside them.
 */

const CHECKSUMS = '.zonefall-checksums'

/** `unknown`: there is no checksum, because a person or an earlier version has written the file. */
export type FileState = 'absent' | 'unedited' | 'edited' | 'unknown'

/**
 * Whether a person has edited a file. A BOM or CRLF is no edit.
 *
 * @param originals texts that zonefall would write there, and that need no checksum
 * @throws UnreadableError
 */
export async function stateOf(path: string, originals: readonly string[]): Promise<FileState> {
  const text = await readIfThere(path)
  if (text === undefined) return 'absent'
  const line = lineFor(path, text)
  if (originals.some((original) => lineFor(path, original) === line)) return 'unedited'
  const lines = (await readIfThere(join(dirname(path), CHECKSUMS)))?.split('\n') ?? []
  const last = lines.map((one) => one.trim()).findLast((one) => one.endsWith(`  ${basename(path)}`))
  if (last === undefined) return 'unknown'
  return last === line ? 'unedited' : 'edited'
}

/** Notes that zonefall has written this text into a file. */
export function recordWritten(path: string, text: string): Promise<void> {
  return appendFile(join(dirname(path), CHECKSUMS), `${lineFor(path, text)}\n`)
}

function lineFor(path: string, text: string): string {
  const plain = text.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n')
  return `${createHash('sha256').update(plain).digest('hex')}  ${basename(path)}`
}

function readIfThere(path: string): Promise<string | undefined> {
  return readFile(path, 'utf8').catch((error: unknown) => {
    if (isErrno(error, 'ENOENT')) return undefined
    throw new UnreadableError(path, error, 'It was not changed.')
  })
}
