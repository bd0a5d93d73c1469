import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parse, parseAllDocuments, stringify } from 'yaml'
import { z } from 'zod'
import { accessPolicy } from '../../lib/cluster/aws/access-policy.ts'
import { type Cluster, statusOf } from '../../lib/cluster/kube/client/cluster.ts'
import { accessManifest } from '../../lib/runner/preflight/rights/access-manifest.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'

/** The lab's account, with the values that its EC2 reports too. */
export const LAB = {
  region: 'us-east-1',
  accountId: '000000000000',
  clusterName: 'zonefall-lab',
  vpcId: 'vpc-00000000000000001',
}
export const USER = 'zonefall-run'
const MIGRATION_POLICY = 'manifests/access/iam-policy-migrate.json'

const object = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({ name: z.string() }),
})
/** Rights that no run on EKS has: for machines to migrate, and for faults of capacity. */
const LAUNCH = [
  {
    Effect: 'Allow',
    Action: 'ec2:TerminateInstances',
    Resource: '*',
    Condition: { StringLike: { 'aws:ResourceTag/zonefall.io/run': '*' } },
  },
  { Effect: 'Allow', Action: ['ec2:RunInstances', 'ec2:DescribeImages'], Resource: '*' },
  {
    Effect: 'Allow',
    Action: 'ec2:CreateTags',
    Resource: '*',
    Condition: { StringEquals: { 'ec2:CreateAction': 'RunInstances' } },
  },
]

const policy = z.object({ Version: z.string(), Statement: z.array(z.looseObject({})) })
const config = z.looseObject({ users: z.array(z.looseObject({ user: z.looseObject({}) })) })

/**
 * Writes the policy of manifests/access/ for a lab whose runs use `namespace`.
 *
 * @param legacy names of the objects that a migration may copy; adds the migration's policy
 * @param launches whether to add the right to launch instances
 * @returns its path
 */
export async function writeLabPolicy(
  folder: string,
  namespace: string,
  { legacy, launches = false }: { readonly legacy?: string; readonly launches?: boolean } = {},
): Promise<string> {
  const path = join(folder, 'iam-policy.json')
  const runs = policy.parse(JSON.parse(await accessPolicy({ ...LAB, namespace })))
  if (legacy !== undefined) runs.Statement.push(...(await migrationPolicy(legacy)).Statement)
  if (launches) runs.Statement.push(...LAUNCH)
  await writeFile(path, JSON.stringify(runs))
  return path
}

/** manifests/access/iam-policy-migrate.json for the lab, and for objects with such a name. */
export async function migrationPolicy(legacy: string): Promise<z.infer<typeof policy>> {
  const text = await readFile(join(INSTALL_ROOT, MIGRATION_POLICY), 'utf8')
  const filled = text
    .replaceAll('REGION', LAB.region)
    .replaceAll('ACCOUNT_ID', LAB.accountId)
    .replaceAll('LEGACY_NAME', legacy)
  return policy.parse(JSON.parse(filled))
}

/**
 * Creates a user that has only roles of manifests/access/.
 *
 * @param roles as YAML; default: the roles for a run
 * @returns path of the user's kubeconfig
 */
export async function restrictedKubeconfig(
  cluster: Cluster,
  kubeconfig: string,
  folder: string,
  roles: readonly string[] = [accessManifest()],
): Promise<string> {
  for (const document of parseAllDocuments(roles.join('---\n'))) {
    const one = object.parse(document.toJS())
    const isBinding = one.kind.endsWith('RoleBinding')
    const subjects = [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: USER }]
    try {
      // An additional binding, because a test may apply the original one.
      const metadata = { ...one.metadata, name: `${one.metadata.name}-${USER}` }
      await cluster.objects.create(isBinding ? { ...one, metadata, subjects } : one)
    } catch (error) {
      // A lab that was already running has it.
      if (statusOf(error) !== 409) throw error
    }
  }
  const parsed = config.parse(parse(await readFile(kubeconfig, 'utf8')))
  for (const entry of parsed.users) entry.user = { ...entry.user, as: USER }
  const path = join(folder, 'kubeconfig')
  await writeFile(path, stringify(parsed), { mode: 0o600 })
  return path
}
