import { DescribeVolumeStatusCommand } from '@aws-sdk/client-ec2'
import {
  CreateExperimentTemplateCommand,
  type CreateExperimentTemplateCommandInput,
  DeleteExperimentTemplateCommand,
  GetExperimentCommand,
  ListExperimentsCommand,
  ListExperimentTemplatesCommand,
  StartExperimentCommand,
  StopExperimentCommand,
} from '@aws-sdk/client-fis'
import { describe, expect, it } from 'vitest'
import { createAuthorize } from '../iam/authorize.ts'
import { parsePolicy } from '../iam/policy.ts'
import { type FisUnderTest, refusalOf, ROLE, ROLE_ARN, startFis } from './testing/start-fis.ts'

const PAUSE = 'aws:ebs:pause-volume-io'
const SLOW = 'aws:ebs:volume-io-latency'
/** Longer than the time from the call to the effect. */
const BEGUN_MS = 3000

const policyOf = (...Statement: readonly object[]) =>
  parsePolicy(JSON.stringify({ Version: '2012-10-17', Statement }))

async function started(
  { client, test }: FisUnderTest,
  template: CreateExperimentTemplateCommandInput,
): Promise<string> {
  const made = await client.send(new CreateExperimentTemplateCommand(template))
  const { experiment } = await client.send(
    new StartExperimentCommand({
      experimentTemplateId: made.experimentTemplate?.id,
      tags: { run: 'one' },
    }),
  )
  expect(experiment?.state?.status).toBe('pending')
  await client.send(new DeleteExperimentTemplateCommand({ id: made.experimentTemplate?.id }))
  await test.clock.advance(BEGUN_MS)
  return experiment?.id ?? ''
}

async function stateOf({ client }: FisUnderTest, id: string) {
  const { experiment } = await client.send(new GetExperimentCommand({ id }))
  return experiment?.state
}

async function volumeStatus({ test, volumeId }: FisUnderTest) {
  const { VolumeStatuses } = await test.client.send(
    new DescribeVolumeStatusCommand({ VolumeIds: [volumeId] }),
  )
  return VolumeStatuses?.[0]?.VolumeStatus?.Status
}

/** The calls that stopped requests to disks, or let them continue. */
const holds = ({ test }: FisUnderTest): readonly string[] =>
  test.backend.calls.filter((call) => call.startsWith('hold'))

/** How long each write would wait, if one arrived every 10 ms. */
async function waitsOfWrites(fis: FisUnderTest, forMs: number): Promise<number[]> {
  const isHeld = []
  for (let ms = 0; ms < forMs; ms += 10) {
    isHeld.push(holds(fis).at(-1)?.endsWith('writes'))
    await fis.test.clock.advance(10)
  }
  let wait = 0
  return isHeld
    .toReversed()
    .map((is) => (wait = is ? wait + 10 : 0))
    .toReversed()
}

describe('an experiment', () => {
  it('pauses a volume until its time is over, though its template is gone', async () => {
    await using fis = await startFis()
    const { test, client, volumeId, template } = fis
    const id = await started(fis, template(PAUSE, { duration: 'PT2M' }))
    expect(await stateOf(fis, id)).toEqual({ status: 'running', reason: '' })
    expect(holds(fis)).toEqual([`hold ${volumeId} reads writes`])
    expect(await volumeStatus(fis)).toBe('ok')
    await test.clock.advance(100_000)
    expect(await volumeStatus(fis)).toBe('impaired')
    await test.clock.advance(20_000)
    expect(await stateOf(fis, id)).toEqual({ status: 'completed', reason: '' })
    expect(holds(fis).at(-1)).toBe(`hold ${volumeId} nothing`)
    expect(await volumeStatus(fis)).toBe('ok')
    expect((await client.send(new ListExperimentTemplatesCommand({}))).experimentTemplates).toEqual(
      [],
    )
    const { experiments } = await client.send(new ListExperimentsCommand({}))
    expect(experiments).toMatchObject([{ id, tags: { run: 'one' } }])
  })

  it('can be stopped, once', async () => {
    await using fis = await startFis()
    const { test, client, volumeId, template } = fis
    const id = await started(fis, template(PAUSE, { duration: 'PT12H' }))
    await client.send(new StopExperimentCommand({ id }))
    await test.clock.advance(1)
    expect(await stateOf(fis, id)).toEqual({ status: 'stopped', reason: '' })
    expect(holds(fis).at(-1)).toBe(`hold ${volumeId} nothing`)
    expect(await refusalOf(client.send(new StopExperimentCommand({ id })))).toMatch(
      /^ValidationException \(400\)/,
    )
  })

  it('slows a share of writes down, on average by no less than their latency', async () => {
    await using fis = await startFis()
    const { test, volumeId, template } = fis
    const writes = { writeIOLatencyMilliseconds: '300', writeIOPercentage: '75' }
    const reads = { readIOLatencyMilliseconds: '10', readIOPercentage: '0.1' }
    const id = await started(fis, template(SLOW, { duration: 'PT1M', ...reads, ...writes }))
    const waits = await waitsOfWrites(fis, 50_000)
    const slowed = waits.filter((ms) => ms > 0)
    expect(slowed.length / waits.length).toBeCloseTo(0.75, 1)
    expect(slowed.reduce((sum, ms) => sum + ms) / slowed.length).toBeGreaterThanOrEqual(300)
    expect(Math.max(...waits)).toBeLessThanOrEqual(4 * 300)
    await test.clock.advance(10_000)
    expect(await stateOf(fis, id)).toEqual({ status: 'completed', reason: '' })
    expect(holds(fis).at(-1)).toBe(`hold ${volumeId} nothing`)
  })

  it('is slow for a client that writes at a fixed interval, whatever the interval', async () => {
    await using fis = await startFis()
    const writes = { writeIOLatencyMilliseconds: '500' }
    await started(fis, fis.template(SLOW, { duration: 'PT1M', ...writes }))
    const waits = await waitsOfWrites(fis, 50_000)
    const fastClients = []
    for (let every = 10; every <= 200; every += 1) {
      for (let first = 0; first < every; first += 1) {
        const seen = Array.from({ length: 20 }, (_, turn) => waits[first + turn * every])
        if (!seen.some((ms) => ms !== undefined && ms > 500)) fastClients.push({ every, first })
      }
    }
    expect(fastClients.slice(0, 3)).toEqual([])
  })

  it.each([
    ['a Xen instance', 'm4.large', undefined, /^IncorrectState: .* Nitro/],
    ['a role that may not', 't3.medium', [], /^UnauthorizedOperation: .* ec2:PauseVolumeIO/],
  ])('fails for %s', async (_what, type, policies, words) => {
    await using fis = await startFis([{ ...ROLE, ...(policies && { policies }) }], {}, type)
    const id = await started(fis, fis.template(PAUSE, { duration: 'PT1M' }))
    expect(await stateOf(fis, id)).toEqual({
      status: 'failed',
      reason: expect.stringMatching(words),
    })
  })
})

describe('refused', () => {
  it.each([
    ['an action that the lab lacks', 'aws:ec2:stop-instances', {}, {}],
    ['a pause of a day', PAUSE, { duration: 'PT24H' }, {}],
    ['a latency of an hour', SLOW, { duration: 'PT1M', readIOLatencyMilliseconds: '3600000' }, {}],
    ['a target that is not there', PAUSE, { duration: 'PT1M' }, { targets: {} }],
    ['a role that nobody made', PAUSE, { duration: 'PT1M' }, { roleArn: `${ROLE_ARN}er` }],
  ])('is %s', async (_what, actionId, parameters, changes) => {
    await using fis = await startFis()
    const template = fis.template(actionId, parameters, changes)
    const call = fis.client.send(new CreateExperimentTemplateCommand(template))
    expect(await refusalOf(call)).toMatch(/^ValidationException \(400\): ./)
  })

  it('is what a policy does not allow, by the tags of what is made and stopped', async () => {
    const tagged = (kind: string) => ({ StringLike: { [`aws:${kind}Tag/run`]: '*' } })
    const allow = (Action: string | string[], Condition?: object) => ({
      Effect: 'Allow',
      Action,
      Resource: '*',
      ...(Condition && { Condition }),
    })
    const policy = policyOf(
      allow(['ec2:*', 'iam:PassRole', 'fis:GetExperiment', 'fis:CreateExperimentTemplate']),
      allow(['fis:StartExperiment', 'fis:TagResource']),
      allow(['fis:StopExperiment', 'fis:DeleteExperimentTemplate'], tagged('Resource')),
    )
    const authorize = createAuthorize(new Map([['AKIDTEST', [policy]]]))
    await using fis = await startFis([ROLE], { authorize })
    const template = fis.template(PAUSE, { duration: 'PT1M' }, { tags: { run: 'one' } })
    const id = await started(fis, template)
    await fis.client.send(new StopExperimentCommand({ id }))
    const untagged = fis.template(PAUSE, { duration: 'PT1M' })
    expect(await refusalOf(started(fis, untagged))).toMatch(
      /^AccessDeniedException \(403\): .* fis:DeleteExperimentTemplate on resource: /,
    )
  })
})
