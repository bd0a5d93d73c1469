import { Cluster } from '../kube/client/cluster.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { DEFAULT_RULES, type SafetyRules } from '../../base/model/safety-rules.ts'
import {
  AUTO_NAMESPACE,
  type AwsAccess,
  type Capability,
  type LegacyRing,
} from '../../base/model/target.ts'
import { describeCluster } from './describe.ts'
import { awsAccessOf, readEksContext } from './eks-context.ts'
import { needContext, type ContextOptions } from './kubeconfig.ts'
import { findRunsNamespace } from './runs-namespace.ts'
import { reachTarget, type StartedTarget, type Target } from './target.ts'

/** The capabilities of an EKS cluster. */
export const EKS_CAPABILITIES: readonly Capability[] = [
  'exec',
  'outage',
  'ec2',
  'nacl',
  'snapshots',
]

export interface EksTargetOptions extends ContextOptions {
  /** Default: the one that the cluster has for this user's runs, or else one of the run's own. */
  readonly namespace?: string | undefined
  readonly rules?: SafetyRules
  /** Default: see `awsAccessOf`. */
  readonly profile?: string
  readonly legacy?: LegacyRing
}

/**
 * An EKS cluster, with the faults of EC2. This function only finds the way to the cluster;
 * preflight decides whether it may be touched.
 *
 * @throws PreflightError when no context is named or the kubeconfig lacks it.
 */
export async function eksTarget(options: EksTargetOptions): Promise<Target> {
  const { kubeconfig, context } = needContext(options)
  const cluster = await Cluster.connect({ kubeconfig, context })
  return {
    kind: 'eks',
    rules: options.rules ?? DEFAULT_RULES,
    lockKey: `cluster ${cluster.kubeconfig.getCurrentCluster()?.server ?? kubeconfig}`,
    start: (how) =>
      reachTarget(context, how, async () => ({
        ...(await describeEks({ ...options, kubeconfig, context })),
        owned: false,
        stop: () => Promise.resolve(),
      })),
  }
}

/** The way to reach a cluster with EC2 behind it. */
interface EksAccess {
  readonly kubeconfig: string
  readonly context: string
  readonly namespace?: string | undefined
  readonly profile?: string
  /** Endpoints and keys that are given, so that nothing has to be found out. */
  readonly aws?: AwsAccess
  readonly legacy?: LegacyRing
}

/**
 * Reads a cluster's identity, and finds the AWS account behind it. The lab is such a cluster too.
 *
 * @throws PreflightError when it can't be reached or says contradictory things
 */
export async function describeEks(
  access: EksAccess,
): Promise<Pick<StartedTarget, 'clusterUid' | 'description' | 'eks'>> {
  const { kubeconfig, context, legacy } = access
  const { zones, kubernetesVersion, clusterUid, operators, isIdle } = await describeCluster(
    kubeconfig,
    context,
  )
  const cluster = await Cluster.connect({ kubeconfig, context })
  const { items: nodes } = await cluster.core.listNode()
  const found = readEksContext(cluster.kubeconfig, nodes)
  if (
    !isIdle &&
    !zones.some((zone) => zone.nodes.some(({ instanceId }) => instanceId !== undefined))
  ) {
    throw new PreflightError(`No node of context ${context} is an EC2 instance.`, {
      hint: 'Faults without EC2 work on any cluster: --target kubeconfig.',
    })
  }
  return {
    clusterUid,
    eks: {
      ...(found.clusterName === undefined ? {} : { clusterName: found.clusterName }),
      ...(found.account === undefined ? {} : { account: found.account }),
    },
    description: {
      kind: 'eks',
      kubeconfig,
      context,
      namespace: access.namespace ?? (await findRunsNamespace(cluster)) ?? AUTO_NAMESPACE,
      zones,
      capabilities: [
        ...EKS_CAPABILITIES,
        ...operators,
        ...(legacy === undefined ? [] : (['legacy'] as const)),
      ],
      ...(legacy === undefined ? {} : { legacy }),
      aws: access.aws ?? awsAccessOf(found, access.profile),
      images: [],
      differences: [],
      kubernetesVersion,
    },
  }
}
