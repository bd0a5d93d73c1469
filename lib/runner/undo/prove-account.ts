import { Aws } from '../../cluster/aws/aws.ts'
import { whoAmI } from '../../cluster/aws/identity.ts'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import { instanceIdOf } from '../../cluster/kube/node-state.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { AwsAccess, TargetDescription } from '../../base/model/target.ts'
import { judgeAwsError } from '../../cluster/aws/judge-error.ts'

/** The parts of a run that show in which account it made its changes. */
interface ChangedAccount {
  readonly id: string
  readonly cluster: Cluster
  readonly target: Pick<TargetDescription, 'kind' | 'context' | 'aws'>
}

/**
 * Makes sure that the credentials belong to the account in which a run made its changes. In another
 * account nothing of the run is found, and its changes would seem to be undone. The run's file
 * names the account. If an older one doesn't, the credentials must find the cluster's nodes.
 *
 * @throws PreflightError if they belong to another account, or if nothing proves that they don't
 */
export async function proveAccount({ id, cluster, target }: ChangedAccount): Promise<void> {
  const { kind, context, aws: access } = target
  // A lab's keys are in its run.json, and work only for that lab.
  if (kind === 'lab' || access === undefined) return
  const { account: wanted, profile } = access
  const account = await accountOf(access)
  if (wanted === undefined ? await seesNodes(cluster, access) : wanted === account) return
  const whose = wanted === undefined ? `the account of context ${context}` : `account ${wanted}`
  throw new PreflightError(
    `The AWS credentials belong to account ${account}, but run ${id} changed ${whose}.`,
    {
      hint:
        profile === undefined
          ? `With a profile of that account: AWS_PROFILE=NAME npx zonefall cleanup --run ${id}`
          : `Sign in to that account with the profile ${profile}, then: npx zonefall cleanup --run ${id}`,
    },
  )
}

/** @throws PreflightError for example if the credentials have expired */
async function accountOf(access: AwsAccess): Promise<string> {
  try {
    return (await whoAmI(access)).account
  } catch (error) {
    const refusal = judgeAwsError(error, access.profile)
    if (!refusal) throw error
    throw new PreflightError(refusal.text, { hint: refusal.todo, cause: error })
  }
}

async function seesNodes({ core }: Cluster, access: AwsAccess): Promise<boolean> {
  const { items } = await core.listNode()
  const aws = new Aws(access)
  try {
    const ec2 = await aws.ec2()
    const found = await ec2.listInstances(items.flatMap((node) => instanceIdOf(node) ?? []))
    return found.length > 0
  } finally {
    await aws.close()
  }
}
