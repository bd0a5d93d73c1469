import { expect, test } from 'vitest'
import { Aws } from '../../../cluster/aws/aws.ts'
import {
  type Answer,
  networkAcl,
  NO_ACLS,
  scriptedEc2,
} from '../../../cluster/aws/testing/scripted-ec2.ts'
import { awsSnapshot } from './leaks-aws.ts'
import { compareResourceSnapshots, lookEveryMs } from './leaks.ts'

const tag = (key: string, value: string) => `<item><key>${key}</key><value>${value}</value></item>`
const instance = (id: string, tags: string): Answer => ({
  xml: `<reservationSet><item><instancesSet><item><instanceId>${id}</instanceId>
    <instanceState><name>running</name></instanceState><subnetId>subnet-1</subnetId>
    <placement><availabilityZone>a</availabilityZone></placement><tagSet>${tags}</tagSet>
    </item></instancesSet></item></reservationSet>`,
})

test('of a shared account only the cluster’s nodes and what the run made is asked for', async () => {
  const groups = `<DescribeAutoScalingGroupsResult><AutoScalingGroups><member>
    <AutoScalingGroupName>g</AutoScalingGroupName><DesiredCapacity>1</DesiredCapacity>
    </member></AutoScalingGroups></DescribeAutoScalingGroupsResult>`
  await using scripted = await scriptedEc2(
    {
      DescribeInstances: [
        instance('i-node', tag('aws:autoscaling:groupName', 'g')),
        instance('i-launched', tag('zonefall.io/run', 'r')),
      ],
      DescribeNetworkAcls: [
        networkAcl('acl-made', { token: 't' }),
        networkAcl('acl-old', { subnet: 'subnet-1', association: 'a-1' }),
      ],
      DescribeAutoScalingGroups: [{ xml: groups }],
    },
    0,
  )
  const keys = { accessKeyId: 'a', secretAccessKey: 's' }
  const aws = new Aws({ region: 'us-east-1', endpoint: scripted.url, ...keys })
  const scope = { isLab: false, runId: 'r', instanceIds: ['i-node'] }
  const projection = await awsSnapshot(aws, scope)
  await aws.close()
  expect(projection).toEqual({
    Instance: { 'i-node': 'running in a', 'i-launched': "running in a, with the run's tag" },
    AutoScalingGroup: { g: 'capacity 1, suspended: nothing' },
    NetworkAcl: { 'acl-made': 'present' },
    Subnet: { 'subnet-1': 'under acl-old' },
  })
  const asked = scripted.requests.map(
    (form) => form.get('Filter.1.Value.1') ?? form.get('AutoScalingGroupNames.member.1'),
  )
  expect(asked).toEqual(['i-node', 'r', 'g', 'r', 'subnet-1'])
})

test('what the run has changed is asked for, even if no Node leads to it any more', async () => {
  const none = { xml: '<DescribeAutoScalingGroupsResult/>' }
  await using scripted = await scriptedEc2(
    {
      DescribeInstances: [{ xml: '<reservationSet/>' }],
      DescribeNetworkAcls: [NO_ACLS],
      DescribeAutoScalingGroups: [none],
    },
    0,
  )
  const keys = { accessKeyId: 'a', secretAccessKey: 's' }
  const aws = new Aws({ region: 'us-east-1', endpoint: scripted.url, ...keys })
  const changed = { instanceIds: ['i-1'], groups: ['g'], subnetIds: ['subnet-1'] }
  await awsSnapshot(aws, { isLab: false, runId: 'r', instanceIds: [], changed })
  await aws.close()
  const asked = scripted.requests.map(
    (form) => form.get('Filter.1.Value.1') ?? form.get('AutoScalingGroupNames.member.1'),
  )
  expect(asked).toEqual(['i-1', 'r', 'g', 'r', 'subnet-1'])
})

test('a subnet that got the default ACL, because its own was deleted, is listed as changed', async () => {
  const listed = async (acl: Answer) => {
    await using scripted = await scriptedEc2(
      {
        DescribeInstances: [instance('i-node', ''), { xml: '<reservationSet/>' }],
        DescribeNetworkAcls: [NO_ACLS, acl],
      },
      0,
    )
    const aws = new Aws({
      region: 'r',
      endpoint: scripted.url,
      accessKeyId: 'a',
      secretAccessKey: 's',
    })
    const found = await awsSnapshot(aws, { isLab: false, runId: 'r', instanceIds: ['i-node'] })
    await aws.close()
    return found
  }
  const association = { subnet: 'subnet-1', association: 'a-1' }
  const before = await listed(networkAcl('acl-old', association))
  const after = await listed(networkAcl('acl-vpc', { ...association, isDefault: true }))
  expect(compareResourceSnapshots(before, after)).toEqual([
    "Subnet subnet-1 was under acl-old and is under acl-vpc, the VPC's default.",
  ])
})

test('it is asked at most every 5 s, and a lab each second', () => {
  const aws = { region: 'us-east-1' }
  expect(lookEveryMs({ kind: 'eks', aws })).toBeGreaterThanOrEqual(5000)
  expect(lookEveryMs({ kind: 'lab', aws })).toBe(1000)
})
