import type { KubernetesObject, V1Namespace } from '@kubernetes/client-node'
import {
  type Cluster,
  explainApiError,
  orAbsent,
  statusOf,
} from '../../cluster/kube/client/cluster.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import type { ClusterFacts, PluginPolicies, PullSecretFact } from './facts.ts'
import { podOf } from './pod-of.ts'

/** The label that gives a namespace its own Pod Security policy. */
const ENFORCE = 'pod-security.kubernetes.io/enforce'

/** Reads everything that a cluster reports, before anything is changed. */
export async function readCluster(
  cluster: Cluster,
  target: TargetDescription,
  clusterUid: string,
  manifests: readonly ManifestObject[],
): Promise<ClusterFacts> {
  const { namespace } = target
  const [consent, nodes, namespaces, pods, volumes, deployments, drivers] = await Promise.all([
    orAbsent(cluster.core.readNamespacedConfigMap(CONSENT)),
    cluster.core.listNode(),
    cluster.core.listNamespace(),
    cluster.core.listPodForAllNamespaces(),
    cluster.core.listPersistentVolume(),
    cluster.apps.listDeploymentForAllNamespaces(),
    cluster.storage.listCSIDriver(),
  ])
  const ours = namespaces.items.find(({ metadata }) => metadata?.name === namespace)
  const policies = ours
    ? await cluster.networking.listNamespacedNetworkPolicy({ namespace })
    : undefined
  // A run's new namespace gets the API server's default policy for Pod Security, which can't be
  // read. So the dry runs use an existing namespace that has the default too.
  const asked = ours ?? namespaces.items.find((one) => isLikeNew(one))
  const podsAskedIn = asked?.metadata?.name
  const made = manifests.flatMap(({ object }) =>
    object.kind === 'StatefulSet' ? (podOf(object) ?? []) : [],
  )
  return {
    target,
    clusterUid,
    consent,
    nodes: nodes.items,
    namespaces: namespaces.items,
    pods: pods.items,
    volumes: volumes.items,
    deployments: deployments.items,
    csiDrivers: drivers.items.flatMap(({ metadata }) => metadata?.name ?? []),
    networkPolicies: policies?.items ?? [],
    podRefusals: podsAskedIn === undefined ? [] : await refusedPods(cluster, podsAskedIn, made),
    podsAskedIn,
    podLabels: made.map(({ metadata }) => metadata?.labels ?? {}),
    pullSecret: await readPullSecret(cluster, target, ours ? namespace : CONSENT.namespace),
    pluginPolicies: await readPluginPolicies(cluster, ours && namespace),
  }
}

/**
 * Whether people use the namespace and it has the default policy. Namespaces of the system may be
 * exempt from Pod Security.
 */
function isLikeNew({ metadata }: V1Namespace): boolean {
  return (
    (metadata?.name === CONSENT.namespace || metadata?.name === 'default') &&
    metadata.labels?.[ENFORCE] === undefined
  )
}

export async function readPullSecret(
  cluster: Cluster,
  { pulls }: TargetDescription,
  namespace: string,
): Promise<PullSecretFact | undefined> {
  const { pullSecret: name } = pulls ?? {}
  if (name === undefined) return undefined
  const secret = await orAbsent(cluster.core.readNamespacedSecret({ name, namespace }))
  return { name, namespace, secret }
}

/** Lets the API server check the pods of StatefulSets by a dry run, which creates nothing. */
async function refusedPods(
  cluster: Cluster,
  namespace: string,
  pods: readonly KubernetesObject[],
): Promise<string[]> {
  const refusals: string[] = []
  for (const pod of pods) {
    const metadata = Object.assign({}, pod.metadata, { namespace })
    try {
      await cluster.objects.create({ ...pod, metadata }, undefined, 'All')
    } catch (error) {
      // The check of all manifests reports any other refusal.
      const said = /violates PodSecurity.*/.exec(explainApiError(error))?.[0]
      if (statusOf(error) === undefined) throw error
      if (said !== undefined) refusals.push(said)
    }
  }
  return refusals
}

/**
 * Policies of network plug-ins, and of SIG Network's own newer API, for a whole cluster or one
 * namespace. They have their own languages, so zonefall only names them.
 */
const KINDS = [
  { group: 'crd.projectcalico.org', kind: 'GlobalNetworkPolicy' },
  { group: 'cilium.io', kind: 'CiliumClusterwideNetworkPolicy' },
  { group: 'networking.k8s.aws', kind: 'ClusterNetworkPolicy' },
  { group: 'policy.networking.k8s.io', kind: 'ClusterNetworkPolicy' },
  { group: 'policy.networking.k8s.io', kind: 'AdminNetworkPolicy' },
  { group: 'policy.networking.k8s.io', kind: 'BaselineAdminNetworkPolicy' },
  { group: 'crd.projectcalico.org', kind: 'NetworkPolicy', isNamespaced: true },
  { group: 'cilium.io', kind: 'CiliumNetworkPolicy', isNamespaced: true },
  { group: 'networking.k8s.aws', kind: 'ApplicationNetworkPolicy', isNamespaced: true },
] as const

/**
 * Lists the policies that exist. Every user may see their API groups. To list the policies needs
 * additional rights, and a run also works without those.
 *
 * @param namespace that the run will use; undefined: it creates its own
 */
export async function readPluginPolicies(
  cluster: Cluster,
  namespace: string | undefined,
): Promise<PluginPolicies> {
  const { groups } = await cluster.groups.getAPIVersions()
  const versions = new Map(
    groups.map(({ name, preferredVersion, versions: all }) => [
      name,
      preferredVersion?.groupVersion ?? all[0]?.groupVersion ?? '',
    ]),
  )
  const found: string[] = []
  const unseen: string[] = []
  for (const { group, kind, ...rest } of KINDS) {
    const version = versions.get(group)
    const isNamespaced = 'isNamespaced' in rest
    if (version === undefined || (isNamespaced && namespace === undefined)) continue
    try {
      const { items } = await cluster.objects.list(
        version,
        kind,
        ...(isNamespaced ? [namespace] : []),
      )
      found.push(...items.map(({ metadata }) => `${kind} ${metadata?.name} (${group})`))
    } catch (error) {
      if (statusOf(error) === 403) unseen.push(`${kind} (${group})`)
      else if (statusOf(error) !== 404 && !isUnknownKind(error)) throw error
    }
  }
  return { found, unseen }
}

/** Whether it is client-node's error for a kind that an API group doesn't have. */
function isUnknownKind(error: unknown): boolean {
  return explainApiError(error).includes('Unrecognized API version and kind')
}
