import type {
  KubernetesObject,
  V1CronJob,
  V1Node,
  V1PersistentVolume,
  V1Pod,
  V1PodDisruptionBudget,
  V1Service,
  V1StatefulSet,
} from '@kubernetes/client-node'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import type { Autoscaler } from './autoscalers.ts'
import type { OutlinedDatabase } from './outline.ts'
import { unlessForbidden } from '../../cluster/kube/client/unless-forbidden.ts'

/** The objects of a cluster that decide how well its databases survive the loss of a zone. */
export interface ClusterView {
  readonly sets: readonly V1StatefulSet[]
  /** Pods of all namespaces, or of the chosen one. */
  readonly pods: readonly V1Pod[]
  readonly nodes: readonly V1Node[]
  readonly volumes: readonly V1PersistentVolume[]
  readonly budgets: readonly V1PodDisruptionBudget[]
  /** Kinds that the user may not list, as RBAC names them. Their lists are empty. */
  readonly forbidden: readonly string[]
  readonly services?: readonly V1Service[]
  /** The ConfigMaps, Deployments and operators' objects of the databases. */
  readonly details?: readonly KubernetesObject[]
  /** Only of files. In a cluster, the pods of their Jobs stand for them. */
  readonly cronJobs?: readonly V1CronJob[]
  /** Only of files: the Pods without a controller that run no server. They are not among `pods`. */
  readonly clientPods?: readonly V1Pod[]
  /** The configurations of admission webhooks. */
  readonly webhooks?: readonly KubernetesObject[]
  /** Only those of files. */
  readonly autoscalers?: readonly Autoscaler[]
  /** Optional kinds that the user may not read. */
  readonly unread?: readonly string[]
  /** The pods don't exist: they are those of manifests, spread as well as their rules allow. */
  readonly isPlanned?: boolean
  /** The version for which they are planned. Default: one that gives pods their zone as a label. */
  readonly kubernetes?: string | undefined
  /** Set if a cache without a volume counts as a database too, and so does what only may run a server. */
  readonly withCaches?: true
  /** Operators' objects in manifests whose pods zonefall can't foresee. */
  readonly opaque?: readonly KubernetesObject[]
  /** What it takes to outline those: the custom objects, the StorageClasses, and the target's zones. */
  readonly written?: {
    readonly objects: readonly ManifestObject[]
    readonly zones: readonly string[] | undefined
  }
  /** Set in the view of an outline, whose workloads are all one database. */
  readonly database?: OutlinedDatabase | undefined
  /** The claims of manifests whose class stands for local disks, as `namespace/name`. */
  readonly localClaims?: ReadonlySet<string>
  /** The claims of manifests that get a zone before their pod does, each with the name of its class. */
  readonly earlyClaims?: ReadonlyMap<string, string>
  /** The workloads whose running pods are among the manifests, as `Kind/namespace/name`. */
  readonly running?: ReadonlySet<string>
}

/**
 * Reads each kind once, and changes nothing.
 *
 * @param namespace undefined: all
 * @throws ApiError when the cluster doesn't answer, or for another reason than a missing right
 */
export async function readCluster(
  { apps, core, policy }: Cluster,
  namespace?: string,
): Promise<ClusterView> {
  const forbidden: string[] = []
  const all = async <T>(resource: string, list: Promise<{ items: T[] }>): Promise<T[]> => {
    const found = await unlessForbidden(list)
    if (found === undefined) forbidden.push(resource)
    return found?.items ?? []
  }
  const [sets, pods, budgets, nodes, volumes] = await Promise.all([
    all(
      'statefulsets',
      namespace === undefined
        ? apps.listStatefulSetForAllNamespaces()
        : apps.listNamespacedStatefulSet({ namespace }),
    ),
    all(
      'pods',
      namespace === undefined
        ? core.listPodForAllNamespaces()
        : core.listNamespacedPod({ namespace }),
    ),
    all(
      'poddisruptionbudgets',
      namespace === undefined
        ? policy.listPodDisruptionBudgetForAllNamespaces()
        : policy.listNamespacedPodDisruptionBudget({ namespace }),
    ),
    all('nodes', core.listNode()),
    all('persistentvolumes', core.listPersistentVolume()),
  ])
  return { sets, pods, budgets, nodes, volumes, forbidden: forbidden.toSorted() }
}
