import { mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { PreflightError } from '../base/model/errors.ts'
import { writeFileAtomic } from '../base/std/atomic-file.ts'
import { randomLetters } from '../base/std/ids.ts'
import { shellWord } from '../base/std/shell-word.ts'
import { configMapOfCopy, isCopyRecord } from '../cluster/manifests/copy-record.ts'
import { nameCopy } from '../cluster/manifests/manifests.ts'
import type { Copy } from '../discovery/copy/read-copy.ts'
import { tellOnce } from '../runner/project/notices.ts'
import { temporaryFolder } from './gather-manifests.ts'
import { recordWritten, stateOf } from './generated-files.ts'

const FILE = 'copy.yaml'
const HEADING =
  '# A copy of a running database, for zonefall run -f. Never apply it to the cluster of the original.\n'

/** Writes a copy into a file that is deleted when this process ends, and returns its path. */
export async function temporaryCopy(copy: Copy): Promise<string> {
  const path = join(await temporaryFolder(), FILE)
  await writeFile(path, textOf(copy))
  nameCopy(path, `the copy of ${copy.record.database}`)
  return path
}

/**
 * Writes a copy into a folder, and returns the file's path. It replaces only an earlier copy that
 * nobody has edited.
 *
 * @throws PreflightError if the file can't be written
 */
export async function saveCopy(copy: Copy, folder: string): Promise<string> {
  const path = join(folder, FILE)
  const text = textOf(copy)
  try {
    const state = await stateOf(path, [text])
    if (state === 'edited') throw new Error('it was edited after it was saved')
    if (state === 'unknown') await setAside(path)
    await mkdir(folder, { recursive: true })
    // Variables and ConfigMaps may hold passwords.
    await writeFileAtomic(path, text, { mode: 0o600 })
    await recordWritten(path, text)
  } catch (cause) {
    throw new PreflightError(`--save: ${path} can't be written.`, {
      cause,
      hint: 'Name another folder, or move that file away.',
    })
  }
  tellOnce(
    `Saved ${path}. Check it for passwords before you share it. To test it: npx zonefall run -f ${shellWord(folder)}`,
  )
  return path
}

/** Keeps a copy that has no checksum, such as that of an earlier version, under another name. */
async function setAside(path: string): Promise<void> {
  if (!(await readFile(path, 'utf8')).trimStart().startsWith(HEADING.trimEnd()))
    throw new Error('it exists, and is no saved copy')
  const aside = `${path}.${randomLetters(4)}.bak`
  await rename(path, aside)
  tellOnce(`The earlier copy may have your edits, so it was kept as ${aside}.`)
}

function textOf({ namespace, objects, record }: Copy): string {
  const all = [configMapOfCopy(record, namespace), ...objects.filter((one) => !isCopyRecord(one))]
  // Kubernetes reads YAML 1.1, in which words such as on and no need quotes.
  const options = { compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false } as const
  return HEADING + all.map((object) => stringify(object, options)).join('---\n')
}
