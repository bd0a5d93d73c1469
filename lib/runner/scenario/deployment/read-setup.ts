import { existsSync } from 'node:fs'
import { fileStem } from '../../project/collect.ts'
import type { Run } from '../../run/run.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import type { ExistingDatabase } from '../../../base/model/existing-database.ts'
import { shippedManifests } from '../../project/manifests.ts'
import { noManifests } from '../../project/project.ts'
import { refuseAll } from '../../../cluster/manifests/obstacles.ts'
import { prepareSetup } from '../../preflight/prepare-setup.ts'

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

/**
 * The manifests of a file's scenarios, in the form in which they are applied.
 *
 * @throws PreflightError with all obstacles
 */
export async function readSetup(
  run: Pick<Run, 'options' | 'target' | 'id' | 'deploymentId' | 'cluster' | 'namespace'>,
  file: string,
  onNote?: (text: string) => void,
): Promise<readonly ManifestObject[]> {
  const { manifests, access, sizes } = run.options
  const { objects, standIns, obstacles } = await prepareSetup(
    setupOf(file),
    { manifests, access, sizes },
    {
      target: run.target,
      runId: run.deploymentId ?? run.id,
      cluster: run.cluster,
      elsewhere: [run.namespace],
    },
  )
  if (objects.length === 0) throw noManifests(setupOf(file))
  refuseAll(obstacles)
  for (const standIn of standIns) onNote?.(standIn)
  return objects
}
