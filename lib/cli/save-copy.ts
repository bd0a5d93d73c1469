import { existsSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { PreflightError } from '../base/model/errors.ts'
import { shellWord } from '../base/std/shell-word.ts'
import { configMapOfCopy, isCopyRecord } from '../cluster/manifests/copy-record.ts'
import { nameCopy } from '../cluster/manifests/manifests.ts'
import type { Copy } from '../discovery/copy/read-copy.ts'
import { tellOnce } from '../runner/project/notices.ts'
import { temporaryFolder } from './gather-manifests.ts'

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
 * Writes a copy into a folder, and returns the file's path. It replaces only an earlier copy.
 *
 * @throws PreflightError if the file can't be written
 */
export async function saveCopy(copy: Copy, folder: string): Promise<string> {
  const path = join(folder, FILE)
  try {
    if (existsSync(path) && !(await readFile(path, 'utf8')).startsWith(HEADING))
      throw new Error('it exists, and is no saved copy')
    await mkdir(folder, { recursive: true })
    // Variables and ConfigMaps may hold passwords.
    await writeFile(path, textOf(copy), { mode: 0o600 })
  } catch (cause) {
    throw new PreflightError(`--save: ${path} can't be written.`, { cause })
  }
  tellOnce(
    `Saved ${path}. Check it for passwords before you share it. To test it: npx zonefall run -f ${shellWord(folder)}`,
  )
  return path
}

function textOf({ namespace, objects, record }: Copy): string {
  const all = [configMapOfCopy(record, namespace), ...objects.filter((one) => !isCopyRecord(one))]
  // Kubernetes reads YAML 1.1, in which words such as on and no need quotes.
  const options = { compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false } as const
  return HEADING + all.map((object) => stringify(object, options)).join('---\n')
}
