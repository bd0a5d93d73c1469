import { setupManifests } from '../project/setup-manifests.ts'
import type { Zone } from '../../base/model/target.ts'
import { assessCluster, type SurveyedRisk } from '../../discovery/survey/assess.ts'
import { viewOfObjects } from '../../discovery/topology/view-of-objects.ts'

export interface PlannedRisk extends SurveyedRisk {
  readonly setup: string
}

/**
 * The risks of the user's manifests, and a sentence for each database that they leave in doubt.
 *
 * @param manifests the path for each setup
 * @param zones of the target; undefined for a lab that is not up
 */
export async function planRisks(
  manifests: Readonly<Record<string, string>>,
  zones: readonly Zone[] | undefined,
  kubernetes?: string,
): Promise<{ risks: PlannedRisk[]; doubts: string[] }> {
  const risks: PlannedRisk[] = []
  const doubts: string[] = []
  for (const setup of Object.keys(manifests)) {
    const { view } = viewOfObjects(await setupManifests(setup, manifests), {
      zones: zones?.map(({ name }) => name),
    })
    for (const { name, doubt, risks: own } of assessCluster({ ...view, kubernetes })) {
      risks.push(...own.map((risk) => ({ setup, ...risk })))
      if (doubt !== null) doubts.push(`The manifests may not show all risks of ${name}. ${doubt}`)
    }
  }
  return { risks, doubts }
}
