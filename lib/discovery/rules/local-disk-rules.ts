import type { V1PersistentVolume } from '@kubernetes/client-node'
import { claimsOf } from '../../cluster/kube/pod-state.ts'
import { localDisksNamed } from '../../cluster/manifests/transform/local-classes.ts'
import type { Member } from '../topology/parts.ts'
import type { Rule } from '../topology/rule.ts'

export const ON_LOCAL_DISKS: Rule = {
  id: 'local-disks',
  needsOnlyPlaces: true,
  severity: 'low',
  isSurveyOnly: true,
  summary:
    "Servers have volumes on their nodes' own disks, so they can return empty after an outage.",
  find({ name, namespace, servers, around }) {
    const hasLocalDisk = ({ pod, volumes }: Member): boolean =>
      volumes.some(isLocal) ||
      claimsOf(pod ?? {}).some((claim) => around.view.localClaims?.has(`${namespace}/${claim}`))
    if (!servers.some(hasLocalDisk)) return []
    return [
      {
        reason: `${name} has volumes on its nodes' own disks. A stopped instance loses its instance store, and a replaced node takes its disks with it. So the servers of a lost zone can return empty, or wait for a node that is gone.`,
        fix: 'Use network volumes such as EBS. Or rehearse how you replace an empty server, and keep it from serving or voting until it has its data again.',
      },
    ]
  },
}

export function isLocal({ spec }: V1PersistentVolume): boolean {
  return (spec?.local ?? spec?.hostPath ?? localDisksNamed(spec?.csi?.driver ?? '')) !== undefined
}
