import { closeSync, openSync, readSync } from 'node:fs'
import { PreflightError } from '../../../base/model/errors.ts'
import { MAX_FILE_BYTES } from '../../kube/yaml/limits.ts'
import { decode } from '../../kube/yaml/read-yaml.ts'
import { isGitCrypt } from '../read/encrypted.ts'

const HEAD = Buffer.allocUnsafeSlow(MAX_FILE_BYTES + 1)

export interface FileText {
  readonly text: string
  /** Set if the text is not all that the file says: the file is too large or encrypted, or can't be decoded. */
  readonly isCut: boolean
  /** Set if it is neither UTF-8, nor UTF-16 with a byte order mark. */
  readonly isUndecodable: boolean
}

/**
 * The text of a file, as far as a manifest may go.
 *
 * @throws if it can't be read
 */
export function readText(path: string): FileText {
  const file = openSync(path, 'r')
  try {
    return textOf(HEAD.subarray(0, readSync(file, HEAD)))
  } finally {
    closeSync(file)
  }
}

export function textOf(bytes: Buffer): FileText {
  const text = decode(bytes, '', () => undefined)
  const isBinary = text.includes('\0')
  return {
    text,
    isCut: isBinary || bytes.length > MAX_FILE_BYTES,
    isUndecodable: isBinary && !isGitCrypt(bytes),
  }
}

export function undecodable(name: string): PreflightError {
  return new PreflightError(`${name} is neither UTF-8, nor UTF-16 with a byte order mark.`, {
    hint: 'Save the file as UTF-8.',
  })
}
