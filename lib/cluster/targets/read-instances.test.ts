import { expect, test } from 'vitest'
import { Aws } from '../aws/aws.ts'
import { instances, scriptedEc2 } from '../aws/testing/scripted-ec2.ts'
import { readInstances } from './read-instances.ts'

const IDS = Array.from({ length: 401 }, (_, index) => `i-${index}`)

/** EC2 with an answer for each part of the ids. It refuses a call with more than 200. */
const inThreeAnswers = () => {
  const volume = (id: string) => ({
    xml: `<volumeSet><item><volumeId>${id}</volumeId></item></volumeSet>`,
  })
  const running = ['i-0', 'i-200', 'i-400'].map((id) => instances({ [id]: 'running' }))
  return scriptedEc2(
    {
      DescribeInstances: running,
      DescribeVolumes: [volume('vol-0'), volume('vol-200'), volume('vol-400')],
    },
    0,
  )
}

test('a cluster may have more nodes than EC2 takes values in one call', async () => {
  await using scripted = await inThreeAnswers()
  const { url: endpoint } = scripted
  const keys = { accessKeyId: 'a', secretAccessKey: 's' }
  const aws = new Aws({ region: 'us-east-1', endpoint, ...keys })
  const found = await readInstances(aws, IDS)
  await aws.close()
  expect(found.map(({ id }) => id)).toEqual(['i-0', 'i-200', 'i-400'])
})

test('the same holds of every list by ids', async () => {
  await using scripted = await inThreeAnswers()
  expect(await scripted.ec2.listInstances(IDS)).toHaveLength(3)
  expect(await scripted.ec2.listVolumes(IDS)).toHaveLength(3)
  expect(scripted.calls).toHaveLength(6)
  // Without ids there is nothing to ask for. A call without a filter would list everything.
  expect(await scripted.ec2.listInstances([])).toEqual([])
  expect(scripted.calls).toHaveLength(6)
})
