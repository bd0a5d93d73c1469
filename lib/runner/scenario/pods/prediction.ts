import type { ScenarioControl } from '../../worker/conduct.ts'
import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { zoneOfNode } from '../../../cluster/kube/volume-affinity.ts'
import { PlacementError } from '../../../base/model/errors.ts'
import type { VolumePlacement } from '../../../cluster/kube/claimed-volume.ts'
import type { PodPrediction } from '../../../cluster/probes/predict-volumes.ts'
import type { ZonePrediction } from '../../../cluster/probes/volume-zone.ts'
import { conclude } from '../checks.ts'

/** Compares the zones of volumes with the predicted zones. */
export function concludePrediction(
  control: ScenarioControl,
  predictions: readonly ZonePrediction[],
  volumes: readonly VolumePlacement[],
): void {
  const wrong: string[] = []
  const unknown = predictions.length === 0 ? ['There is no claim to compare.'] : []
  const compared = predictions.map(({ claim, zone, why }) => {
    const volume = volumes.find((item) => item.claim === claim)
    if (zone === undefined) unknown.push(`No zone can be predicted for ${claim}: ${why}.`)
    else if (!volume?.volume) wrong.push(`Claim ${claim} has no volume.`)
    else if (volume.zones.join() !== zone) {
      wrong.push(`The volume of ${claim} is in ${volume.zones.join(', ')}, not in ${zone}.`)
    }
    return { claim, predicted: zone ?? null, why, zones: volume?.zones ?? [] }
  })
  conclude(control, 'volumes are where predicted', PlacementError, {
    wrong,
    unknown,
    examined: compared.length,
    summary: predictions.map(({ claim, zone }) => `${claim} → ${zone ?? '?'}`).join(', '),
    data: { volumes: compared },
    hint: 'Did the zones that have nodes change meanwhile?',
  })
}

/** The annotation in which the scheduler notes its choice; storage/v1 WaitForFirstConsumer. */
const SELECTED_NODE = 'volume.kubernetes.io/selected-node'

/**
 * Completes predictions for claims whose class waits for a first consumer. Nobody can tell their
 * zones before the scheduler has picked a node. From then on, the volume's zone is the node's zone.
 */
export async function settlePredictions(
  { core }: Cluster,
  namespace: string,
  predictions: readonly PodPrediction[],
): Promise<PodPrediction[]> {
  return Promise.all(
    predictions.map(async (prediction) => {
      if (prediction.zone !== undefined) return prediction
      const name = prediction.claim
      const claim = await orAbsent(core.readNamespacedPersistentVolumeClaim({ namespace, name }))
      const picked = claim?.metadata?.annotations?.[SELECTED_NODE]
      const node =
        picked === undefined ? undefined : await orAbsent(core.readNode({ name: picked }))
      const zone = node && zoneOfNode(node)
      return zone === undefined
        ? prediction
        : { ...prediction, zone, why: `the scheduler picked the node ${picked}` }
    }),
  )
}
