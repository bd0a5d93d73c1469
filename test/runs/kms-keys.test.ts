import { expect, test } from 'vitest'
import { Aws } from '../../lib/cluster/aws/aws.ts'
import { describeState, stopInstances } from '../../lib/cluster/aws/instances.ts'
import { judgeKeys as judgeCopies } from '../../lib/migrate/judge-keys.ts'
import { judgeKeys } from '../../lib/runner/preflight/read-account.ts'
import { startSimulatedAccount } from '../benches/simulated-account.ts'

const KEY = 'arn:aws:kms:us-east-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab'
const MINUTE_MS = 60_000
const GROUP = { 'kubernetes.io/cluster/mine': 'owned', 'eks:nodegroup-name': 'nodes' }

/**
 * Returns the preflight's refusals for a node with an encrypted disk, and the node's state after a
 * stop and a start.
 */
async function stopAndStart(key: string | undefined, denied: readonly string[] = []) {
  await using account = await startSimulatedAccount(true, denied)
  const [owner, run] = [
    new Aws({ ...account.access, accessKeyId: 'AKIDOWNER' }),
    new Aws(account.access),
  ]
  const { client, sdk } = await owner.ec2()
  const [{ SubnetId } = {}] = await (await owner.ec2()).listInstances()
  const { Instances: [{ InstanceId: id = '' } = {}] = [] } = await client.send(
    new sdk.RunInstancesCommand({
      ImageId: 'ami-1',
      InstanceType: 't3.medium',
      SubnetId,
      MinCount: 1,
      MaxCount: 1,
      BlockDeviceMappings: [
        { DeviceName: '/dev/xvda', Ebs: { Encrypted: true, ...(key ? { KmsKeyId: key } : {}) } },
      ],
      TagSpecifications: [
        {
          ResourceType: 'instance',
          Tags: Object.entries(GROUP).map(([Key, Value]) => ({ Key, Value })),
        },
      ],
    }),
  )
  await account.advance(MINUTE_MS)
  const zones = [{ name: 'z', nodes: [{ name: 'n', instanceId: id }] }]
  const ask = async (fault: 'power-cut' | 'cordon-zone') =>
    (await judgeKeys(run, account.access, [fault], zones)).map(({ text }) => text)
  const said = { powerCut: await ask('power-cut'), cordon: await ask('cordon-zone') }

  const ec2 = await run.ec2()
  await stopInstances(ec2, [id], 'power-cut')
  await account.advance(MINUTE_MS)
  await ec2.client.send(new sdk.StartInstancesCommand({ InstanceIds: [id] }))
  await account.advance(MINUTE_MS)
  const [after] = await ec2.listInstances([id])
  await Promise.all([owner.close(), run.close()])
  return { ...said, after: describeState(after) }
}

test('a node starts again if its key may be used, and else no fault may stop it', async () => {
  const allowed = { powerCut: [], cordon: [], after: 'running' }
  expect(await stopAndStart(KEY)).toEqual(allowed)
  // The key that AWS manages. Nobody can grant access to it, and EC2 may always use it.
  expect(await stopAndStart(undefined)).toEqual(allowed)
  expect(await stopAndStart(KEY, ['kms:CreateGrant'])).toEqual({
    powerCut: [
      expect.stringMatching(
        /^Nodes whose disks have the KMS key arn:\S+ would not start again after power-cut: User: \S+ is not authorized to perform: kms:CreateGrant .*[^.]\.$/,
      ),
    ],
    cordon: [],
    after: 'stopped (Client.InternalError: Client error on launch)',
  })
})

test('a migration is refused before it drains anything, if it may not use the key of a volume', async () => {
  const volume = { id: 'vol-1', device: '/dev/sdf', sizeGiB: 1, type: 'gp3', encrypted: true }
  const source = [{ volume }, { volume: { ...volume, kmsKeyId: KEY } }, {}]
  const findings = async (denied: readonly string[]) => {
    await using account = await startSimulatedAccount(false, denied)
    return await judgeCopies(account.access, source)
  }
  expect(await findings([])).toMatchObject([
    { id: 'driver-kms-key', severity: 'warn', text: expect.stringContaining(KEY) },
  ])
  expect(await findings(['kms:*'])).toMatchObject([
    { id: 'kms-key', severity: 'refuse', text: expect.stringContaining(KEY) },
  ])
})
