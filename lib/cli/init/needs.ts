import type { V1Node } from '@kubernetes/client-node'
import type { ExistingDatabase } from '../../base/model/existing-database.ts'
import { AUTO_NAMESPACE, type AwsAccess } from '../../base/model/target.ts'
import { Aws } from '../../cluster/aws/aws.ts'
import {
  type Cluster,
  explainApiError,
  orAbsent,
  statusOf,
} from '../../cluster/kube/client/cluster.ts'
import { instanceIdOf } from '../../cluster/kube/node-state.ts'
import { whyNoRootPods } from '../../cluster/manifests/root-pod.ts'
import { zonesOf } from '../../cluster/targets/describe.ts'
import {
  type InstanceFact,
  readInstances,
  withInstanceStores,
} from '../../cluster/targets/read-instances.ts'
import type { ConsentAdvice } from '../../runner/preflight/consent.ts'
import { readExisting } from '../../runner/preflight/judges/existing.ts'
import { faultLimits } from '../../runner/preflight/judges/fault-limits.ts'
import { neighboursOf } from '../../runner/preflight/judges/neighbours.ts'
import type { FoundCluster } from './cluster.ts'
import { ENFORCE_LABEL } from './rbac.ts'
import { INIT_FILES } from './steps.ts'

/**
 * Whether Pod Security keeps privileged pods out of the runs' namespace. `init` exempts only a new
 * namespace, because others may rely on the level of one that exists.
 */
export type Exemption = 'not needed' | 'written' | 'left to the owner'

export async function findExemption(cluster: Cluster, name: string): Promise<Exemption> {
  const found = await orAbsent(cluster.core.readNamespace({ name })).catch(ifForbidden)
  // Otherwise, `kubectl apply` would remove the label that an earlier file has set.
  if (found?.metadata?.labels?.[ENFORCE_LABEL] === 'privileged') return 'written'
  const why = await whyNoRootPods(cluster, found ? name : AUTO_NAMESPACE)
  // The API server tells its default level in no other way.
  if (!why?.includes('violates PodSecurity')) return 'not needed'
  return found ? 'left to the owner' : 'written'
}

/** The other namespaces that have pods on the nodes in scope. */
export async function findNeighbours(
  { cluster, description, nodes }: FoundCluster,
  { namespace, allowed }: { readonly namespace: string; readonly allowed: readonly string[] },
  database: ExistingDatabase | undefined,
): Promise<string[]> {
  const pods = (await cluster.core.listPodForAllNamespaces().catch(ifForbidden))?.items ?? []
  const existing = await readExisting(cluster, database ? [database] : [])
  const facts = { pods, existing, target: { ...description, namespace } }
  const hit = neighboursOf(facts, zonesOf(nodes), allowed)
  return [...new Set(hit.flatMap(({ metadata }) => metadata?.namespace ?? []))].toSorted()
}

/** Why a zone outage needs the consent to a freeze, if it does. */
export async function whyFreeze(
  { description: { aws }, nodes }: FoundCluster,
  doesAwsAnswer: boolean,
): Promise<string | undefined> {
  if (!aws) return undefined
  const { freezesBecause } = await faultLimits(['zone-outage'], {
    nodes,
    instances: doesAwsAnswer ? await instancesOf(aws, nodes) : [],
    nodeGroups: [],
    consent: { freezeNodesOf: ['*'] },
    sharedSubnet: undefined,
    whyNoRootPods: () => Promise.resolve(undefined),
  })
  return freezesBecause
}

/** What the files allow beyond the usual, and what they still lack. One line for each. */
export function explainNeeds(
  { freezesBecause, neighbours = [] }: ConsentAdvice,
  exemption: Exemption,
  namespace: string,
): string[] {
  const lines = [
    freezesBecause !== undefined &&
      `The consent lets a zone outage freeze the nodes, because ${freezesBecause}. All containers there restart afterwards.`,
    neighbours.length > 0 &&
      `Other namespaces have pods on these nodes, so outages and partitions will be refused. If their owners agree, call init again with --force, and add to --neighbours: ${neighbours.join(',')}`,
    exemption === 'written' &&
      `${INIT_FILES.rbac} exempts the namespace ${namespace} from Pod Security, for the faults that need privileged pods. Runs can then be root on the nodes.`,
    exemption === 'left to the owner' &&
      `Pod Security keeps privileged pods out of the namespace ${namespace}, so the faults that need them will be skipped. The label ${ENFORCE_LABEL}=privileged allows them.`,
  ]
  return lines.filter((line) => line !== false)
}

async function instancesOf(access: AwsAccess, nodes: readonly V1Node[]): Promise<InstanceFact[]> {
  const aws = new Aws(access)
  try {
    const ids = nodes.flatMap((node) => instanceIdOf(node) ?? [])
    return await withInstanceStores(aws, await readInstances(aws, ids))
  } catch (error) {
    console.log(`Not checked whether the instances may be stopped: ${explainApiError(error)}.`)
    return []
  } finally {
    await aws.close()
  }
}

/** `init` also serves a user who has few rights yet. `doctor` later reports what it couldn't see. */
function ifForbidden(error: unknown): undefined {
  if (statusOf(error) !== 403) throw error
}
