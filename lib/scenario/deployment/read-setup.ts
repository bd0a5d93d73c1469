import { join } from 'node:path'
import { fileStem, PROJECT_ROOT } from '../../engine/collect.ts'
import { withLabClass } from '../../engine/lab-class.ts'
import { placeManifests } from '../../engine/place-manifests.ts'
import type { Run } from '../../engine/run.ts'
import { loadManifests, type ManifestObject } from '../../kube/manifests.ts'

/** Name of the setup that a file's scenarios deploy. A database can have several setups. */
export const setupOf = (file: string): string => fileStem(file).split('/')[0] ?? ''

/** The folder with the manifests of a file's scenarios. */
export function setupPath(run: Pick<Run, 'options'>, file: string): string {
  const setup = setupOf(file)
  return run.options.manifests[setup] ?? join(PROJECT_ROOT, 'manifests', setup)
}

/** The manifests of a file's scenarios, in the form in which they are applied. */
export async function readSetup(
  run: Pick<Run, 'options' | 'target' | 'id' | 'cluster'>,
  file: string,
  onNote?: (text: string) => void,
): Promise<readonly ManifestObject[]> {
  const placed = placeManifests(await loadManifests(setupPath(run, file)), run.target, run.id)
  const { objects, note } = await withLabClass(placed, run.target, run.cluster)
  if (note !== undefined) onNote?.(note)
  return objects
}
