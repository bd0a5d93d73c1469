import { glob, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { type AwsCall, observeAwsCalls } from './call-log.ts'
import { describeEksCluster } from './eks-cluster.ts'
import { connectFis } from './fis.ts'
import { stopInstances } from './instances.ts'
import { DONE, instances, scriptedEc2 } from './testing/scripted-ec2.ts'

function observed(): AwsCall[] {
  const calls: AwsCall[] = []
  observeAwsCalls((call) => void calls.push(call))
  onTestFinished(() => observeAwsCalls(undefined))
  return calls
}

test('a call that was throttled has its attempts, their errors and the last request id', async () => {
  await using aws = await scriptedEc2(
    { StopInstances: [{ error: 'RequestLimitExceeded' }, DONE] },
    0,
  )
  const calls = observed()
  await stopInstances(aws.ec2, ['i-1', 'i-2'], 'power-cut')
  expect(calls).toEqual([
    {
      startedAtEpochMs: expect.any(Number),
      service: 'EC2',
      action: 'StopInstances',
      resources: ['i-1', 'i-2'],
      durationMs: expect.any(Number),
      attempts: 2,
      retriedAfter: ['RequestLimitExceeded'],
      requestId: 'request-2',
    },
  ])
})

test('many calls at once outlast a time of throttling', async () => {
  const throttled = Array.from({ length: 160 }, () => ({ error: 'RequestLimitExceeded' }))
  await using aws = await scriptedEc2({ StopInstances: [...throttled, DONE] }, 0)
  const calls = observed()
  await Promise.all(Array.from({ length: 40 }, () => stopInstances(aws.ec2, ['i-1'], 'orderly')))
  expect(calls.filter(({ errorCode }) => errorCode === undefined)).toHaveLength(40)
})

test("a refused call has AWS's code, and not its message", async () => {
  const StopInstances = [{ error: 'UnauthorizedOperation', message: 'canary' }]
  await using aws = await scriptedEc2({ StopInstances }, 0)
  const calls = observed()
  await expect(stopInstances(aws.ec2, ['i-1'], 'orderly')).rejects.toThrow('canary')
  expect(calls).toMatchObject([
    { attempts: 1, errorCode: 'UnauthorizedOperation', requestId: 'request-1' },
  ])
  expect(JSON.stringify(calls)).not.toContain('canary')
})

test("a call without an answer has the system's code, also with the client of FIS", async () => {
  const closed = await scriptedEc2({}, 0)
  await closed[Symbol.asyncDispose]()
  const access = {
    region: 'us-east-1',
    endpoint: closed.url,
    accessKeyId: 'a',
    secretAccessKey: 's',
  }
  const calls = observed()
  const [{ client }, sdk] = await Promise.all([connectFis(access), import('@aws-sdk/client-fis')])
  await expect(client.send(new sdk.ListExperimentsCommand({}))).rejects.toThrow('ECONNREFUSED')
  await expect(describeEksCluster(access, 'mine')).rejects.toThrow('ECONNREFUSED')
  expect(calls).toMatchObject([
    { service: 'Fis', action: 'ListExperiments', errorCode: 'ECONNREFUSED' },
    { service: 'EKS', action: 'DescribeCluster', errorCode: 'ECONNREFUSED', attempts: 4 },
  ])
  expect(calls[0]?.attempts).toBeGreaterThan(0)
})

test('the first listener gets the calls from before it, and the next one does not', async () => {
  await using aws = await scriptedEc2({ DescribeInstances: [instances({})] }, 0)
  await aws.ec2.listInstances()
  expect(observed()).toMatchObject([{ action: 'DescribeInstances' }])
  expect(observed()).toEqual([])
})

test('every client of the SDK is instrumented', async () => {
  const made: string[] = []
  for await (const path of glob(join(INSTALL_ROOT, 'lib/cluster/aws/*.ts'))) {
    const source = path.endsWith('.test.ts') ? '' : await readFile(path, 'utf8')
    made.push(...(source.match(/(instrumented\(\s*)?new sdk\.\w+Client\(/g) ?? []))
  }
  expect(made.length).toBeGreaterThanOrEqual(8)
  expect(made.filter((one) => !one.startsWith('instrumented'))).toEqual([])
})
