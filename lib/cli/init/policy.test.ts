import { expect, test } from 'vitest'
import { Aws } from '../../cluster/aws/aws.ts'
import { startSimulatedAccount } from '../../../test/benches/simulated-account.ts'
import { policyFor } from './policy.ts'

test("the policy of init names the nodes' own groups and subnets", async () => {
  await using account = await startSimulatedAccount()
  const aws = new Aws(account.access)
  const nodes = await (await aws.ec2()).listInstances()
  await aws.close()
  const ids = nodes.slice(0, 2).map(({ InstanceId = '' }) => InstanceId)
  const { run } = (await policyFor(account.access, ids, undefined)).policies
  expect(run).toContain('"aws:ResourceTag/eks:nodegroup-name": ["nodes"]')
  for (const [index, { SubnetId }] of nodes.entries()) {
    expect(run.includes(`:subnet/${SubnetId}"`)).toBe(index < 2)
  }
})
