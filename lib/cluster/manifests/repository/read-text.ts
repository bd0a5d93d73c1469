import { closeSync, openSync, readSync } from 'node:fs'
import { MAX_FILE_BYTES } from '../../kube/yaml/limits.ts'
import { decode } from '../../kube/yaml/read-yaml.ts'
import { isGitCrypt } from '../read/encrypted.ts'

const HEAD = Buffer.allocUnsafeSlow(MAX_FILE_BYTES + 1)

/**
 * The text of a file, as far as a manifest may go. Its ASCII is right in any encoding, and in a mix of them.
 *
 * @throws if it can't be read
 */
export function readText(path: string): { text: string; isCut: boolean } {
  const file = openSync(path, 'r')
  try {
    const bytes = HEAD.subarray(0, readSync(file, HEAD))
    return { text: textOf(bytes), isCut: bytes.length > MAX_FILE_BYTES || isGitCrypt(bytes) }
  } finally {
    closeSync(file)
  }
}

/** Windows PowerShell appends UTF-16 to a file in UTF-8, and other programs do the reverse. */
export function textOf(bytes: Buffer): string {
  const marked = decode(bytes, '', () => undefined)
  if (!bytes.includes(0)) return marked
  const plain = bytes.toString().replaceAll(/[\0\u{FFFD}\u{FEFF}]/gu, '')
  const wordsIn = (text: string): number => text.match(/[a-z]{4,}/gi)?.length ?? 0
  return wordsIn(plain) > wordsIn(marked) || marked.includes('\0') ? plain : marked
}
