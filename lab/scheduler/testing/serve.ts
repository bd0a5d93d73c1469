import { createInterface } from 'node:readline'
import { z } from 'zod'
import { ZONES } from '../../ec2/testing/start-ec2.ts'
import { createEks } from '../../eks/eks-service.ts'
import { createFis } from '../../fis/create-fis.ts'
import { createAuthorize } from '../../iam/authorize.ts'
import { parsePolicy } from '../../iam/policy.ts'
import { exit } from '../../std/exit.ts'
import { createArc } from '../../zonal-shift/arc-service.ts'
import { ACCOUNT, startScheduler } from './start-scheduler.ts'

/**
 * Runs the lab's APIs in their own process, without machines. The account 123456789012 has a group
 * of three instances in the cluster `mine`. They are set up as in docs/eksctl-cluster.yaml.
 *
 * The argument is JSON with `caller`, the policy for the key AKIDTEST, and the roles with their
 * policies. The first line of the output has the URL and the time. Each line of the input advances
 * the clock by this many milliseconds, or attaches a network interface to the instance with this
 * id. Each gets an answer.
 */
const policy = z.string().transform((text) => parsePolicy(text))
const { caller, roles } = z
  .object({
    caller: policy,
    roles: z.array(
      z.object({ name: z.string(), trusts: z.array(z.string()), policies: z.array(policy) }),
    ),
  })
  .parse(JSON.parse(process.argv[2] ?? ''))

const { scaled } = await startScheduler(
  roles,
  {
    authorize: createAuthorize(new Map([['AKIDTEST', [caller]]])),
    zones: ZONES.map((zone) => ({ ...zone, isPublic: true })),
    vpcCni: { mode: 'prefixes' },
  },
  { tags: { 'kubernetes.io/cluster/mine': 'owned', 'eks:nodegroup-name': 'nodes' } },
)
const { clock, ec2, url } = scaled.test
const region = 'us-east-1'
ec2.addService(createFis({ region, accountId: ACCOUNT, roles, ec2, seed: 'test', clock }).service)
const cluster = {
  name: 'mine',
  version: '1.36',
  endpoint: url,
  caCertificate: '',
  createdMs: 0,
  vpcId: 'vpc-1',
  subnetIds: [],
  serviceCidr: '10.100.0.0/16',
}
ec2.addService(createEks({ region, accountId: ACCOUNT, groups: () => [], cluster }))
const clusterArn = `arn:aws:eks:${region}:${ACCOUNT}:cluster/${cluster.name}`
ec2.addService(createArc({ accountId: ACCOUNT, clusterArn, zones: ZONES, clock }).service)
console.log(JSON.stringify({ url, nowMs: clock.now() }))
for await (const line of createInterface({ input: process.stdin })) {
  if (line.startsWith('i-')) ec2.attachInterface(line)
  else await clock.advance(Number(line))
  console.log(JSON.stringify({ nowMs: clock.now() }))
}
exit(0)
