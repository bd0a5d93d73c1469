import { readdir, stat } from 'node:fs/promises'
import { findKustomization } from '../../manifests/read/kustomize.ts'
import { parseManifests, readObjects, withoutRepeats } from '../../manifests/manifests.ts'
import type { ManifestObject } from '../../manifests/manifest-object.ts'
import { decode, refuseLarge } from '../../kube/yaml/read-yaml.ts'
import { PreflightError } from '../../model/errors.ts'
import { tellOnce } from '../../project/notices.ts'

/**
 * The objects of files, folders and kustomizations. `-` is stdin.
 *
 * @throws PreflightError if one has no object: a chart that failed to render must not pass the gate
 */
export async function readFiles(paths: readonly string[]): Promise<ManifestObject[]> {
  const objects: ManifestObject[][] = []
  for (const path of new Set(paths))
    objects.push(path === '-' ? await readStdin() : await readPath(path))
  return withoutRepeats(objects.flat())
}

async function readPath(path: string): Promise<ManifestObject[]> {
  const objects = await readObjects(path, tellOnce)
  if ((await stat(path)).isDirectory() && (await findKustomization(path)) === undefined) {
    const entries = await readdir(path, { withFileTypes: true })
    const folders = entries
      .filter((one) => one.isDirectory() && !one.name.startsWith('.'))
      .map(({ name }) => name)
    if (folders.length > 0)
      tellOnce(`${path}: subfolders are read only if you name them: ${folders.join(', ')}`)
  }
  return objects
}

async function readStdin(): Promise<ManifestObject[]> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of process.stdin) {
    chunks.push(chunk)
    bytes += Buffer.byteLength(chunk)
    refuseLarge('stdin', bytes)
  }
  const objects = parseManifests(
    decode(Buffer.concat(chunks), 'stdin', tellOnce),
    'stdin',
    tellOnce,
  )
  if (objects.length === 0) throw new PreflightError('There is no Kubernetes object in stdin.')
  return objects
}
