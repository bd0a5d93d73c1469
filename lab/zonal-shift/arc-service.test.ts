import {
  ARCZonalShiftClient,
  CancelZonalShiftCommand,
  GetManagedResourceCommand,
  StartZonalShiftCommand,
  type StartZonalShiftRequest,
} from '@aws-sdk/client-arc-zonal-shift'
import { expect, onTestFinished, test } from 'vitest'
import { startEc2, ZONES } from '../ec2/testing/start-ec2.ts'
import { createArc } from './arc-service.ts'

const CLUSTER = 'arn:aws:eks:us-east-1:123456789012:cluster/mine'
const KEY = { accessKeyId: 'AKIDTEST', secretAccessKey: 'secret' }

/** The lab checks signatures here, because the cluster's ARN is part of a signed path. */
async function startArc() {
  const api = await startEc2({ credentials: [KEY] })
  const { clock } = api
  const arc = createArc({ accountId: '123456789012', clusterArn: CLUSTER, zones: ZONES, clock })
  api.ec2.addService(arc.service)
  const client = new ARCZonalShiftClient({
    region: 'us-east-1',
    endpoint: api.url,
    credentials: KEY,
    maxAttempts: 1,
  })
  onTestFinished(async () => {
    client.destroy()
    await api[Symbol.asyncDispose]()
  })
  const usual = { resourceIdentifier: CLUSTER, awayFrom: 'use1-az2', expiresIn: '2m', comment: 'c' }
  return {
    arc,
    clock,
    start: (given: Partial<StartZonalShiftRequest> = {}) =>
      client.send(new StartZonalShiftCommand({ ...usual, ...given })),
    cancel: (zonalShiftId: string | undefined) =>
      client.send(new CancelZonalShiftCommand({ zonalShiftId })),
    read: () => client.send(new GetManagedResourceCommand({ resourceIdentifier: CLUSTER })),
  }
}

test('a shift lasts until it expires', async () => {
  const { arc, clock, start, read } = await startArc()
  await start()
  await clock.advance(119_000)
  expect(arc.shiftedZone()).toBe('us-east-1b')
  expect(await read()).toMatchObject({
    appliedWeights: { 'use1-az1': 1, 'use1-az2': 0, 'use1-az3': 1 },
    zonalShifts: [{ awayFrom: 'use1-az2', comment: 'c', appliedStatus: 'APPLIED' }],
  })
  await clock.advance(1000)
  expect([arc.shiftedZone(), (await read()).zonalShifts]).toEqual([undefined, []])
})

test('a cluster has one shift at a time, which can be cancelled once', async () => {
  const { arc, start, cancel } = await startArc()
  const { zonalShiftId } = await start()
  await expect(start({ awayFrom: 'use1-az1' })).rejects.toMatchObject({ name: 'ConflictException' })
  expect(await cancel(zonalShiftId)).toMatchObject({ status: 'CANCELED' })
  expect(arc.shiftedZone()).toBeUndefined()
  await expect(cancel(zonalShiftId)).rejects.toMatchObject({ reason: 'ZonalShiftStatusNotActive' })
})

test.for([
  [{ awayFrom: 'us-east-1a' }, { reason: 'InvalidAz' }],
  [{ expiresIn: '90s' }, { reason: 'InvalidExpiresIn' }],
  [{ expiresIn: '73h' }, { reason: 'InvalidExpiresIn' }],
  [{ comment: 'x'.repeat(129) }, { name: 'ValidationException' }],
  [{ resourceIdentifier: `${CLUSTER}-2` }, { name: 'ResourceNotFoundException' }],
] as const)('a start with %j is refused', async ([given, error]) => {
  const { arc, start } = await startArc()
  await expect(start(given)).rejects.toMatchObject(error)
  expect(arc.shiftedZone()).toBeUndefined()
})
