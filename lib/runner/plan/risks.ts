import { setupManifests } from '../project/setup-manifests.ts'
import type { Zone } from '../../base/model/target.ts'
import { assessCluster, type SurveyedRisk } from '../../discovery/survey/assess.ts'
import { viewOfObjects } from '../../discovery/topology/view-of-objects.ts'

export interface PlannedRisk extends SurveyedRisk {
  readonly setup: string
}

/**
 * The risks of the user's manifests.
 *
 * @param manifests the path for each setup
 * @param zones of the target; undefined for a lab that is not up
 */
export async function planRisks(
  manifests: Readonly<Record<string, string>>,
  zones: readonly Zone[] | undefined,
): Promise<PlannedRisk[]> {
  const found: PlannedRisk[] = []
  for (const setup of Object.keys(manifests)) {
    const { view } = viewOfObjects(await setupManifests(setup, manifests), {
      zones: zones?.map(({ name }) => name),
    })
    found.push(
      ...assessCluster(view).flatMap(({ risks }) => risks.map((risk) => ({ setup, ...risk }))),
    )
  }
  return found
}
