import { afterEach, expect, test, vi } from 'vitest'
import { UnmetNeedError } from '../base/model/errors.ts'
import { scriptedEc2 } from '../cluster/aws/testing/scripted-ec2.ts'
import { detachVolume } from './detach-volume.ts'
import * as mounted from './mounted-volume.ts'

afterEach(() => void vi.restoreAllMocks())

const ATTACHED = `<volumeSet><item><volumeId>vol-1</volumeId><attachmentSet><item>
  <instanceId>i-1</instanceId><status>attached</status></item></attachmentSet></item></volumeSet>`

test.for([
  ['UnauthorizedOperation', true],
  ['DryRunOperation', false],
  ['InvalidVolume.NotFound', false],
] as const)('if the dry run gives %s, the plan is a skip: %s', async ([error, isSkip]) => {
  const script = { DescribeVolumes: [{ xml: ATTACHED }], DetachVolume: [{ error }] }
  await using scripted = await scriptedEc2(script, 0)
  const volume = Object.create({ volumeId: 'vol-1', instanceId: 'i-1', node: 'n', pod: 'p' })
  vi.spyOn(mounted, 'planVolume').mockResolvedValue(volume)
  const view = Object.create({ aws: { ec2: async () => scripted.ec2 } })
  const planned: unknown = await detachVolume
    .plan(view, Object.create({ force: true }))
    .catch((reason: unknown) => reason)
  expect(planned instanceof Error ? planned.name : 'plan').toBe(
    isSkip ? UnmetNeedError.name : 'plan',
  )
  expect(scripted.requests.at(-1)?.get('DryRun')).toBe('true')
})
