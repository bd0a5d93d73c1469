import { closeSync, openSync, readSync } from 'node:fs'
import { PreflightError } from '../../../base/model/errors.ts'
import { MAX_FILE_BYTES } from '../../kube/yaml/limits.ts'
import { decode } from '../../kube/yaml/read-yaml.ts'
import { isGitCrypt } from '../read/encrypted.ts'

const HEAD = Buffer.allocUnsafeSlow(MAX_FILE_BYTES + 1)
/** UTF-16 would show these as Chinese letters. */
const ASCII_WORDS = /[a-z]{4}:? [\s!-~]{16}/i

/**
 * The text of a file, as far as a manifest may go. It is cut if the file is larger, or encrypted.
 *
 * @throws if it can't be read; a PreflightError if it can't be decoded
 */
export function readText(path: string, name: string = path): { text: string; isCut: boolean } {
  const file = openSync(path, 'r')
  try {
    const bytes = HEAD.subarray(0, readSync(file, HEAD))
    if (isGitCrypt(bytes)) return { text: '', isCut: true }
    return { text: textOf(bytes, name), isCut: bytes.length > MAX_FILE_BYTES }
  } finally {
    closeSync(file)
  }
}

/** @throws PreflightError for a zero, which no text has in its right encoding, and for UTF-8 behind UTF-16 */
export function textOf(bytes: Buffer, name: string): string {
  const text = decode(bytes, name, () => undefined)
  const hidesAscii = bytes.includes(0) && ASCII_WORDS.test(bytes.toString('latin1'))
  if (!text.includes('\0') && !hidesAscii) return text
  throw new PreflightError(`${name} is neither UTF-8, nor UTF-16 with a byte order mark.`, {
    hint: 'Save the file as UTF-8.',
  })
}
