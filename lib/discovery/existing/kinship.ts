import type { V1ObjectMeta } from '@kubernetes/client-node'
import { INSTANCE_LABEL } from '../topology/group.ts'
import { labelsOf } from '../topology/settings.ts'
import { podsIn } from './candidates.ts'
import type { Candidate } from './candidate.ts'

/** Labels by which operators name one database: `cnpg.io/cluster`, `cluster-name`. */
const CLUSTER_LABEL = /(^|\/)cluster(-?name)?$/i
/** One release of a chart may have several products. */
const PRODUCT_LABELS = ['app.kubernetes.io/name', 'app.kubernetes.io/part-of']

/**
 * Whether an object was made with this database: for the same owner, or with the same name in its labels.
 *
 * @param madeFor the uid of its owner's owner
 */
export function isKin(
  { servers }: Candidate,
  { labels = {}, ownerReferences = [] }: V1ObjectMeta,
  madeFor?: string,
): boolean {
  const owners = [
    ...servers.flatMap((part) => part.madeFor ?? []),
    ...podsIn(servers).flatMap(({ metadata }) => metadata?.ownerReferences?.[0]?.uid ?? []),
  ]
  const own = labelsOf(servers[0])
  const isSame = (key: string): boolean => key in labels && labels[key] === own[key]
  return (
    owners.some((uid) => uid === madeFor || ownerReferences.some((owner) => owner.uid === uid)) ||
    Object.keys(labels).some((key) => CLUSTER_LABEL.test(key) && isSame(key)) ||
    (isSame(INSTANCE_LABEL) && PRODUCT_LABELS.some(isSame))
  )
}

/** The names from which an operator may derive those of a database's Secrets. */
export function namesOf({ name, servers }: Candidate): string[] {
  const labels = Object.entries(labelsOf(servers[0])).filter(([key]) => CLUSTER_LABEL.test(key))
  return [name, ...labels.map(([, value]) => value.toLowerCase())]
}
