import { hostOf, type Workload } from '../../cluster/manifests/workload/workload.ts'
import { isSubset } from '../../cluster/manifests/workload/workload-schema.ts'
import type { Deployment } from '../../runner/scenario/deployment/deployment.ts'
import type { Primary } from './database.ts'

export const POD_NAME_LABEL = 'statefulset.kubernetes.io/pod-name'

/** The names by which clients reach the servers in their own namespace. */
export interface MySqlHosts {
  readonly writesTo: string
  /** Any server may answer, and it may lag. */
  readonly readsFrom: string
}

/** Finds the names that the manifests have for writes and for reads. */
export async function mysqlHosts(deployment: Deployment, primary: Primary): Promise<MySqlHosts> {
  const pods = (await deployment.pods()).map(({ metadata }) => ({
    name: metadata?.name ?? '',
    labels: metadata?.labels ?? {},
  }))
  return hostsFor(deployment.workload, pods, primary)
}

/**
 * Writes go through a Service that leads to the primary alone. Without one, they go to the pod's
 * name or, because the primary of a group can change, to the name of all servers. Reads go through
 * a Service for replicas, through one for all servers, or else to the name of all servers.
 */
export function hostsFor(
  { services, sets }: Pick<Workload, 'services' | 'sets'>,
  pods: readonly { readonly name: string; readonly labels: Readonly<Record<string, string>> }[],
  primary: Primary,
): MySqlHosts {
  const found = services
    // A Service for a certain pod doesn't follow the primary, and doesn't stand for all replicas.
    .filter(({ selector }) => !(POD_NAME_LABEL in selector))
    .map(({ name, selector }) => {
      const names = pods.filter(({ labels }) => isSubset(selector, labels)).map((pod) => pod.name)
      const hasPrimary = names.includes(primary.pod)
      return { name, hasPrimary, replicas: names.length - Number(hasPrimary) }
    })
  const forWrites = found.find(({ hasPrimary, replicas }) => hasPrimary && replicas === 0)
  const forReads =
    found.find(({ hasPrimary, replicas }) => !hasPrimary && replicas > 0) ??
    found.find(({ replicas }) => replicas > 0)
  // If the replicas have their own StatefulSet, it is the last one.
  const { governingService } = sets.at(-1) ?? sets[0]
  return {
    writesTo:
      forWrites?.name ?? (primary.isElected ? governingService : hostOf({ sets }, primary.pod)),
    readsFrom: forReads?.name ?? governingService,
  }
}
