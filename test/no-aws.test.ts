import { GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts'
import { expect, test, vi } from 'vitest'

test('a client without an endpoint sends nothing in a unit test', async () => {
  const handle = vi.fn<() => Promise<never>>().mockRejectedValue(new Error('sent'))
  const client = new STSClient({
    region: 'us-east-1',
    credentials: { accessKeyId: 'a', secretAccessKey: 's' },
    requestHandler: { handle },
  })
  await expect(client.send(new GetCallerIdentityCommand())).rejects.toThrow(/URL|URI/)
  expect(handle).not.toHaveBeenCalled()
})
