import { TerminateInstancesCommand } from '@aws-sdk/client-ec2'
import { expect, test } from 'vitest'
import { ALL_OVER_MS, startScaling } from './testing/start-scaling.ts'

test('a node group launches nothing in a shifted zone, and balances again only after the shift', async () => {
  await using scaled = await startScaling()
  const { scaling, test: api } = scaled
  const settledZones = async (): Promise<string[]> => {
    await api.clock.advance(10 * ALL_OVER_MS)
    return scaling
      .snapshot()
      .flatMap(({ members }) => members.map(({ zone }) => zone))
      .toSorted()
  }
  scaling.shift('us-east-1a', true)
  expect(await settledZones()).toContain('us-east-1a')
  expect(scaling.snapshot()).toMatchObject([{ suspended: ['AZRebalance'] }])
  const there = scaling.snapshot()[0]?.members.find(({ zone }) => zone === 'us-east-1a')
  await api.client.send(new TerminateInstancesCommand({ InstanceIds: [there?.instanceId ?? ''] }))
  expect(await settledZones()).toEqual(['us-east-1b', 'us-east-1b', 'us-east-1c'])
  scaling.shift('us-east-1a', false)
  expect(await settledZones()).toEqual(['us-east-1a', 'us-east-1b', 'us-east-1c'])
})
