import { existsSync } from 'node:fs'
import { fileStem } from '../../project/collect.ts'
import { placeManifests } from '../../../cluster/manifests/transform/place-manifests.ts'
import type { Run } from '../../run/run.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import type { ExistingDatabase } from '../../../base/model/existing-database.ts'
import { standInsOfNodes, withStandIns } from '../../preflight/stand-ins.ts'
import { readManifests, shippedManifests } from '../../project/manifests.ts'
import { noManifests } from '../../project/project.ts'

/** Name of the setup that a file's scenarios deploy. A database can have several setups. */
export const setupOf = (file: string): string => fileStem(file).split('/')[0] ?? ''

/** The running database of a file's scenarios; undefined if they deploy their own. */
export function existingOf(run: Pick<Run, 'options'>, file: string): ExistingDatabase | undefined {
  return run.options.existing?.[setupOf(file)]
}

/** The folder with the manifests of a file's scenarios. */
export function setupPath(run: Pick<Run, 'options'>, file: string): string {
  const setup = setupOf(file)
  const given = run.options.manifests[setup]
  if (given === undefined && !existsSync(shippedManifests(setup))) throw noManifests(setup)
  return given ?? shippedManifests(setup)
}

/** The manifests of a file's scenarios, in the form in which they are applied. */
export async function readSetup(
  run: Pick<Run, 'options' | 'target' | 'id' | 'deploymentId' | 'cluster' | 'namespace'>,
  file: string,
  onNote?: (text: string) => void,
): Promise<readonly ManifestObject[]> {
  const runId = run.deploymentId ?? run.id
  const read = await readManifests(setupPath(run, file))
  const access = run.options.access?.[setupOf(file)]
  const about = { runId, access, cluster: run.cluster, elsewhere: [run.namespace] }
  const { objects, changes } = await withStandIns(read, run.target, about)
  const nodes = await standInsOfNodes(setupOf(file), run.options.manifests, run.target)
  for (const change of [...changes, ...nodes]) onNote?.(change)
  return placeManifests(objects, run.target, runId)
}
