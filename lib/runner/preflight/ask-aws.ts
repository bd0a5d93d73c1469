import { Aws } from '../../cluster/aws/aws.ts'
import { faultNamed } from '../../faults/index.ts'
import { judgeArc } from '../../faults/shift-refusals.ts'
import { Cluster, explainApiError } from '../../cluster/kube/client/cluster.ts'
import { whyNoRootPods } from '../../cluster/manifests/root-pod.ts'
import { usesAutoMode } from '../../base/model/auto-mode.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { AwsAccess, TargetDescription, Zone } from '../../base/model/target.ts'
import type { AccountFacts, ClusterFacts, Request } from './facts.ts'
import { type FaultLimits, faultLimits, type LimitFacts } from './judges/fault-limits.ts'
import { judgeAccount } from './judges/account.ts'
import { judgeAwsError } from '../../cluster/aws/judge-error.ts'
import { judgeExpected } from './judges/scope.ts'
import { judgeCalls, judgeKeys, judgeRoles, readAccount, sharedSubnet } from './read-account.ts'
import type { Refusal } from '../../base/model/refusal.ts'

interface Failure {
  readonly refusals: readonly Refusal[]
}

export function isFailure(answer: AccountFacts | Failure | undefined): answer is Failure {
  return answer !== undefined && 'refusals' in answer
}

/** The facts from AWS, or why there are none; undefined on a target without AWS. */
export async function lookAtAccount(
  aws: Aws | undefined,
  target: TargetDescription,
  cluster: Cluster,
  { eksName }: Request,
): Promise<AccountFacts | Failure | undefined> {
  const access: AwsAccess | undefined = target.aws
  if (!aws || !access) return undefined
  try {
    return await readAccount(aws, access, { target, cluster, eksName })
  } catch (error) {
    return { refusals: [explainAws(error, access)] }
  }
}

function explainAws(error: unknown, { profile, region }: AwsAccess): Refusal {
  if (error instanceof PreflightError) {
    return { check: 'cluster', text: error.message, todo: error.hint ?? '' }
  }
  return (
    judgeAwsError(error, profile ?? (process.env['AWS_PROFILE'] || undefined)) ?? {
      check: 'AWS',
      text: `AWS does not answer in ${region}: ${explainApiError(error)}.`,
      todo: `aws sts get-caller-identity --region ${region} should work first; HTTPS_PROXY is honoured.`,
    }
  )
}

export function judgeAccountAsMeant(
  request: Request,
  { target }: ClusterFacts,
  inScope: readonly Zone[],
  account: AccountFacts | undefined,
  { nowEpochMs = Date.now() }: { readonly nowEpochMs?: number },
): Refusal[] {
  if (!account) return []
  // Instances out of scope may be gone by now, or hidden from these credentials.
  const counted = new Set([
    ...inScope.flatMap(({ nodes }) => nodes.map(({ instanceId }) => instanceId)),
    ...account.instances.map(({ id }) => id),
  ])
  const zones = target.zones.map(({ name, nodes }) => ({
    name,
    nodes: nodes.filter(({ instanceId }) => inScope.length === 0 || counted.has(instanceId)),
  }))
  return [
    ...judgeExpected(request, {
      context: target.context,
      cluster: account.eksName,
      account: account.identity.account,
    }),
    ...judgeAccount(request, { target: { ...target, zones } }, account, nowEpochMs),
  ]
}

/** The faults that the target's nodes and subnets rule out, or why that is unknown. */
export async function readLimits(
  aws: Aws,
  cluster: Cluster,
  request: Request,
  target: TargetDescription,
  facts: Omit<LimitFacts, 'sharedSubnet' | 'whyNoRootPods'>,
): Promise<FaultLimits & Partial<Failure>> {
  const mayCutOff =
    request.faults.includes('zone-outage') && usesAutoMode({ nodeGroups: facts.groups ?? [] })
  const ofSubnets: Request = mayCutOff ? { ...request, faults: ['zone-partition'] } : request
  const { shared, refusals } = await readSubnets(aws, cluster, ofSubnets, target)
  if (refusals) return { refusals }
  return faultLimits(request.faults, {
    ...facts,
    sharedSubnet: shared,
    whyNoRootPods: () => whyNoRootPods(cluster, target.namespace, target),
  })
}

/** Why the faults must not cut the subnets off, or why that is unknown. */
export async function readSubnets(
  aws: Aws,
  cluster: Cluster,
  { faults }: Request,
  { zones, namespace, aws: access }: TargetDescription,
): Promise<{ readonly shared?: string | undefined } & Partial<Failure>> {
  if (!faults.some((fault) => faultNamed(fault).needs.includes('nacl'))) return {}
  try {
    return { shared: await sharedSubnet({ cluster, namespace, aws }, zones) }
  } catch (error) {
    if (access) return { refusals: [explainAws(error, access)] }
    throw error
  }
}

/** The last checks: the rights of the credentials, and the roles for AWS. */
export async function askAws(
  aws: Aws,
  { faults }: Request,
  target: TargetDescription,
  zones: readonly Zone[],
  account: AccountFacts,
  { triesCalls = true }: { readonly triesCalls?: boolean },
  onUnchecked: (text: string) => void,
): Promise<Refusal[]> {
  // A consent may allow more than the target can do, and a freeze makes no call to AWS.
  const possible = faults
    .map((fault) => (fault === 'zone-outage' && target.cutsOffBecause ? 'zone-partition' : fault))
    .filter((fault) => fault !== 'zone-outage' || target.freezesBecause === undefined)
    .filter((fault) =>
      faultNamed(fault).needs.every((needed) => target.capabilities.includes(needed)),
    )
  const shifted = possible.includes('zonal-shift') ? account.eks?.cluster.arn : undefined
  try {
    return [
      ...(shifted === undefined ? [] : await judgeArc(aws, shifted)),
      ...(target.aws
        ? await judgeRoles(aws, target.aws, possible, zones, account, onUnchecked)
        : []),
      ...(target.aws ? await judgeKeys(aws, target.aws, possible, zones) : []),
      ...(triesCalls ? await judgeCalls(aws, possible, zones, account.identity.arn) : []),
    ]
  } catch (error) {
    if (target.aws) return [explainAws(error, target.aws)]
    throw error
  }
}
