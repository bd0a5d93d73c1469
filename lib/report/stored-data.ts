import { type Dirent, lstatSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { z } from 'zod'
import { PreflightError } from '../base/model/errors.ts'
import { isErrno } from '../base/std/errno.ts'
import { messageOf } from '../base/std/message-of.ts'
import { readNdjson } from '../base/std/ndjson.ts'

/*
 * Reads what an earlier command has stored. Only what doesn't exist is absent. Anything else that
 * can't be read is an error, so that no caller overlooks it or writes over it.
 */

/** Stored data exists, but can't be read. */
export class UnreadableError extends PreflightError {
  /** @param why a text, or the error of the attempt */
  constructor(what: string, why: unknown, hint = HINT) {
    super(`${what} can't be read: ${reasonOf(why).replace(/\.$/, '')}.`, { hint })
  }
}

const HINT = 'It was not changed. Repair it, or use the version of zonefall that wrote it.'

function reasonOf(error: unknown): string {
  // The parser's message quotes the text, which may have a password.
  if (error instanceof SyntaxError) return 'it is no valid JSON in UTF-8'
  const issue = error instanceof z.ZodError ? error.issues[0] : undefined
  if (!issue) return messageOf(error)
  return [z.core.toDotPath(issue.path), issue.message].filter(Boolean).join(': ')
}

/**
 * The content of a JSON file, which may have a BOM; undefined if there is no such file.
 *
 * @throws UnreadableError
 */
export async function readStoredJson<T>(
  path: string,
  schema: z.ZodType<T>,
): Promise<T | undefined> {
  try {
    return schema.parse(JSON.parse((await readFile(path, 'utf8')).trim()))
  } catch (error) {
    // A link whose target is missing is no missing file.
    if (isErrno(error, 'ENOENT') && !lstatSync(path, { throwIfNoEntry: false })) return undefined
    throw new UnreadableError(path, error)
  }
}

/**
 * The records of an NDJSON file, without those that a crash has torn.
 *
 * @throws UnreadableError
 */
export function readStoredLines<T>(path: string, schema: z.ZodType<T>): readonly T[] {
  try {
    const { records, damaged } = readNdjson(path, (value, line) => {
      const parsed = schema.safeParse(value)
      if (!parsed.success) throw new Error(`line ${line}: ${reasonOf(parsed.error)}`)
      return parsed.data
    })
    if (damaged.length > 0) throw new Error(`line ${damaged[0]} is no valid JSON in UTF-8`)
    return records
  } catch (error) {
    throw new UnreadableError(path, error)
  }
}

/**
 * The entries of a folder; none if there is no such folder.
 *
 * @throws UnreadableError
 */
export function listStored(folder: string): Promise<Dirent[]> {
  return readdir(folder, { withFileTypes: true }).catch((error: unknown) => {
    if (isErrno(error, 'ENOENT')) return []
    throw new UnreadableError(`The folder ${folder}`, error, 'Name another one with --out.')
  })
}
