import { totalmem } from 'node:os'
import { mostNodesIn, plainShape } from '../../base/model/lab-shape.ts'
import { type GivenOperators, objectsOfOperators } from '../../cluster/manifests/given-operators.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { labShapeOf, type ShapedLab } from '../../discovery/lab-shape/lab-shape.ts'
import { readNodePools } from './manifests.ts'
import { setupInventory } from './setup-manifests.ts'

/**
 * The lab that a run of these setups boots. Only the user's manifests shape it.
 *
 * @param manifests the path for each setup that is the user's
 */
export async function labFor(
  setups: readonly string[],
  manifests: Readonly<Record<string, string>>,
  operators?: GivenOperators,
): Promise<ShapedLab> {
  const deployments: ManifestObject[][] = []
  for (const [setup, path] of Object.entries(manifests)) {
    if (!setups.includes(setup)) continue
    const { objects } = await setupInventory(setup, manifests)
    deployments.push([...objects, ...(await readNodePools(path)), ...objectsOfOperators(operators)])
  }
  if (deployments.length === 0) return { shape: plainShape(), obstacles: [] }
  return labShapeOf(deployments, mostNodesIn(totalmem()))
}
