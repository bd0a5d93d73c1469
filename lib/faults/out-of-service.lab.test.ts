import { afterAll, beforeAll, expect, test } from 'vitest'
import { Aws } from '../cluster/aws/aws.ts'
import { instances, scriptedEc2 } from '../cluster/aws/testing/scripted-ec2.ts'
import type { TestApiServer } from '../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../cluster/kube/testing/borrow-api-server.ts'
import { outOfService } from './out-of-service.ts'

let api: TestApiServer
beforeAll(async () => {
  api = await borrowApiServer()
  const { core } = api.cluster
  // They have no kubelet, so they are not Ready.
  const providerID = 'aws:///us-east-1a/i-0a'
  await core.createNode({ body: { metadata: { name: 'instance' }, spec: { providerID } } })
  await core.createNode({ body: { metadata: { name: 'machine' } } })
})
afterAll(() => api[Symbol.asyncDispose]())

/** Plans the fault while EC2 reports these states of the instance, one after the other. */
async function planWhile(states: readonly string[], node = 'instance'): Promise<string> {
  const DescribeInstances = states.map((state) => instances({ 'i-0a': state }))
  await using ec2 = await scriptedEc2({ DescribeInstances }, 0)
  const keys = { accessKeyId: 'a', secretAccessKey: 's' }
  const aws = new Aws({ region: 'us-east-1', endpoint: ec2.url, answersBehindMs: 1000, ...keys })
  try {
    const view = { cluster: api.cluster, namespace: 'default', aws }
    return (await outOfService.plan(view, { node })).text
  } finally {
    await aws.close()
  }
}

test('a node that is cut off and runs is refused, one whose instance is stopped is not', async () => {
  await expect(planWhile(['running'])).rejects.toThrow(
    'Instance i-0a of node instance is running, not stopped: its pods may still run.',
  )
  await expect(planWhile(['stopping'])).rejects.toThrow('is stopping, not stopped')
  await expect(planWhile(['stopped'], 'machine')).rejects.toThrow(
    "Node machine isn't an EC2 instance",
  )
  expect(await planWhile(['running', 'stopped'])).toBe('Take node instance out of service.')
})
