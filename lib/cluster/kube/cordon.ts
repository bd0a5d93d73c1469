import type { V1Node } from '@kubernetes/client-node'
import type { Cluster } from './client/cluster.ts'
import { changeNode, FIELD_MANAGER } from './node-state.ts'

/** The mark on a node that a run has cordoned. Its value names the change. */
const CORDON_ANNOTATION = 'zonefall.io/cordoned-by'

/** Whether a run has cordoned a node and not opened it yet. */
export function isMarked({ metadata }: V1Node): boolean {
  return metadata?.annotations?.[CORDON_ANNOTATION] !== undefined
}

/**
 * Closes a node to new pods and leaves a mark for `uncordon`. A node that is already cordoned stays
 * as it is, without a mark. A missing node is ignored.
 */
export async function cordon(
  cluster: Cluster,
  name: string,
  mark: string,
  signal?: AbortSignal,
): Promise<void> {
  await changeNode(
    cluster,
    name,
    ({ spec }) =>
      spec?.unschedulable === true
        ? undefined
        : {
            metadata: { annotations: { [CORDON_ANNOTATION]: mark } },
            spec: { unschedulable: true },
          },
    signal,
  )
}

/**
 * Undoes a cordon and removes its mark. If somebody else has cordoned or opened the node since, it
 * stays as it is. `kubectl cordon` sends nothing for a node that is already cordoned, so that can't
 * be seen. A node without the mark stays cordoned: docs/concepts/safety.md says to remove the mark for that.
 *
 * @param mark undefined in journals from before there were marks; the node is then opened
 */
export async function uncordon(
  cluster: Cluster,
  name: string,
  mark: string | undefined,
  signal?: AbortSignal,
): Promise<void> {
  await changeNode(
    cluster,
    name,
    (node) => {
      if (mark !== undefined && node.metadata?.annotations?.[CORDON_ANNOTATION] !== mark) {
        return undefined
      }
      const isTaken = mark !== undefined && isCordonedByOthers(node)
      return {
        metadata: { annotations: { [CORDON_ANNOTATION]: null } },
        ...(isTaken ? {} : { spec: { unschedulable: null } }),
      }
    },
    signal,
  )
}

/** Whether somebody else set the field, by the API server's own records. */
export function isCordonedByOthers({ metadata }: V1Node): boolean {
  return (metadata?.managedFields ?? []).some(
    ({ manager = '', fieldsV1 }) =>
      // The API server joins the oldest entries of a long list under the second name.
      ![FIELD_MANAGER, 'ancient-changes'].includes(manager) &&
      JSON.stringify(fieldsV1 ?? {}).includes('"f:unschedulable"'),
  )
}
