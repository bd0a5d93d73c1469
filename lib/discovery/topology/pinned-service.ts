import type { V1Service } from '@kubernetes/client-node'
import { isKubernetesOwn } from '../../cluster/manifests/without-nulls.ts'
import { isSubset } from '../../cluster/manifests/workload/selectors.ts'
import type { Layout } from './layout.ts'
import { labelsOf } from './settings.ts'

type Workloads = Pick<Layout, 'parts' | 'servers' | 'electable'>

/**
 * How a Service selects a single server.
 *
 * - `pinned`: always the same one, so it can't follow a failover.
 * - `repointed`: an operator changes its selector to the new primary.
 * - `dedicated`: one that never leads, such as a server for reports.
 */
export type Pinning = 'pinned' | 'repointed' | 'dedicated'

/** Labels by which Kubernetes and operators name one pod. */
const POD_LABEL =
  /^(statefulset\.kubernetes\.io\/pod-name|apps\.kubernetes\.io\/pod-index|.*\/instanceName)$/

/** The name of a Service or a port that is for writes. */
export const FOR_WRITES = /(?:^|-)(?:rw|(?:read)?write[rs]?|primary|master|leader)$/

/** @param database with it, the labels of a StatefulSet that has one pod count as that pod's name */
export function pinningOf(
  { metadata = {}, spec = {} }: V1Service,
  database?: Workloads,
): Pinning | undefined {
  const { name = '', ownerReferences = [] } = metadata
  const { selector = {}, clusterIP } = spec
  const hasOperator = ownerReferences.some(({ apiVersion }) => !isKubernetesOwn(apiVersion))
  if (Object.keys(selector).some((key) => POD_LABEL.test(key)))
    return hasOperator && FOR_WRITES.test(name) ? 'repointed' : 'pinned'
  // An operator may change the labels, and the servers use a headless Service themselves.
  if (!database || database.parts.length < 2 || hasOperator || clusterIP === 'None')
    return undefined
  const { parts, servers, electable } = database
  const [only, ...others] = parts
    .filter((part) => isSubset(selector, labelsOf(part)))
    .flatMap(({ members }) => members)
    .filter((one) => servers.includes(one))
  if (servers.length < 2 || others.length > 0 || only?.owner.kind !== 'StatefulSet')
    return undefined
  return electable.includes(only) ? 'pinned' : 'dedicated'
}
