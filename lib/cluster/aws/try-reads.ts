import type { AwsAccess } from '../../base/model/target.ts'
import type { Aws } from './aws.ts'
import { clientOptions, instrumented } from './client-options.ts'
import { describeEksCluster } from './eks-cluster.ts'
import { HEAL_ROLE } from './service-role.ts'
import type { Trial } from './try-actions.ts'

/** Results by IAM action. An action that is missing was not tried. */
type Trials = Record<string, Trial>

/** Makes the reading calls of a run to the services that have no dry runs. */
export async function tryReads(
  aws: Aws,
  access: AwsAccess,
  clusterName: string | undefined,
): Promise<Trials> {
  const [groups, fis, iam, eks] = await Promise.all([
    attempt(async () => (await aws.autoScaling()).listGroups()),
    tryFis(aws),
    tryIam(access),
    clusterName === undefined ? {} : tryEks(access, clusterName),
  ])
  return { 'autoscaling:DescribeAutoScalingGroups': groups, ...fis, ...iam, ...eks }
}

async function tryFis(aws: Aws): Promise<Trials> {
  const [sdk, { client }] = await Promise.all([import('@aws-sdk/client-fis'), aws.fis()])
  const [experiments, templates] = await Promise.all([
    attempt(() => client.send(new sdk.ListExperimentsCommand({}))),
    attempt(() => client.send(new sdk.ListExperimentTemplatesCommand({}))),
  ])
  return { 'fis:ListExperiments': experiments, 'fis:ListExperimentTemplates': templates }
}

async function tryIam(access: AwsAccess): Promise<Trials> {
  const sdk = await import('@aws-sdk/client-iam')
  const client = await instrumented(new sdk.IAMClient(clientOptions(access)))
  try {
    const role = client.send(new sdk.GetRoleCommand({ RoleName: HEAL_ROLE.name }))
    const read = await attempt(() => role)
    if (read !== 'allowed') return { 'iam:GetRole': read }
    const simulate = new sdk.SimulatePrincipalPolicyCommand({
      PolicySourceArn: (await role).Role?.Arn,
      ActionNames: ['ec2:StartInstances'],
      ResourceArns: ['*'],
    })
    return {
      'iam:GetRole': read,
      'iam:SimulatePrincipalPolicy': await attempt(() => client.send(simulate)),
    }
  } finally {
    client.destroy()
  }
}

async function tryEks(access: AwsAccess, name: string): Promise<Trials> {
  // The preflight makes the same calls, and reports their error.
  const found = await describeEksCluster(access, name).catch(() => undefined)
  if (!found) return {}
  return {
    'eks:DescribeCluster': 'allowed',
    'eks:ListNodegroups': 'allowed',
    'eks:ListFargateProfiles': 'allowed',
    'eks:DescribeNodegroup': found.nodeGroups.length > 0 ? 'allowed' : 'untried',
    'eks:DescribeFargateProfile': found.fargateProfiles.length > 0 ? 'allowed' : 'untried',
  }
}

async function attempt(call: () => Promise<unknown>): Promise<Trial> {
  try {
    await call()
    return 'allowed'
  } catch (error) {
    return error instanceof Error && error.name.startsWith('AccessDenied') ? 'denied' : 'untried'
  }
}
