import {
  CreateScheduleCommand,
  type CreateScheduleCommandInput,
  DeleteScheduleCommand,
  GetScheduleCommand,
  ListSchedulesCommand,
  UpdateScheduleCommand,
} from '@aws-sdk/client-scheduler'
import { describe, expect, it } from 'vitest'
import { createAuthorize } from '../iam/authorize.ts'
import { parsePolicy } from '../iam/policy.ts'
import {
  ACCOUNT,
  HEAL,
  HEAL_ARN,
  refusalOf,
  type SchedulerUnderTest,
  startScheduler,
} from './testing/start-scheduler.ts'

const MINUTE_MS = 60_000

const schedule = (
  changes: Partial<CreateScheduleCommandInput> = {},
): CreateScheduleCommandInput => ({
  Name: 'back',
  ScheduleExpression: 'at(2026-01-02T03:10:00)',
  FlexibleTimeWindow: { Mode: 'OFF' },
  ActionAfterCompletion: 'DELETE',
  Target: target('ec2:startInstances', { InstanceIds: ['i-1'] }),
  ...changes,
})

const target = (call: string, input: object) => ({
  Arn: `arn:aws:scheduler:::aws-sdk:${call}`,
  RoleArn: HEAL_ARN,
  Input: JSON.stringify(input),
})

const policyOf = (...Statement: readonly object[]) =>
  parsePolicy(JSON.stringify({ Version: '2012-10-17', Statement }))

/** Stops an instance, and keeps its group from replacing it. */
async function stopOne({ scaled }: SchedulerUnderTest): Promise<string> {
  const { ec2, clock } = scaled.test
  const [instance] = ec2.snapshot().instances
  const id = instance?.instanceId ?? ''
  const { service } = scaled.scaling
  const caller = { accessKeyId: 'lab', authorize: () => 'allowed' as const }
  const group = new Map([['AutoScalingGroupName', scaled.groupName]])
  await service.perform(caller, 'SuspendProcesses', group)
  ec2.call('StopInstances', { 'InstanceId.1': id })
  await clock.advance(MINUTE_MS)
  return id
}

/** Advances the clock to a time of the same day. */
async function until({ scaled }: SchedulerUnderTest, time: string): Promise<void> {
  const { clock } = scaled.test
  await clock.advance(Date.parse(`2026-01-02T${time}Z`) - clock.now())
}

const stateOf = ({ scaled }: SchedulerUnderTest, id: string) =>
  scaled.test.ec2.snapshot().instances.find(({ instanceId }) => instanceId === id)?.state

describe('a schedule', () => {
  it('calls EC2 within its minute, not before, and is deleted', async () => {
    await using started = await startScheduler()
    const { client } = started
    const id = await stopOne(started)
    const Target = target('ec2:startInstances', { InstanceIds: [id] })
    const { ScheduleArn } = await client.send(new CreateScheduleCommand(schedule({ Target })))
    expect(ScheduleArn).toBe(`arn:aws:scheduler:us-east-1:${ACCOUNT}:schedule/default/back`)
    await until(started, '03:09:59')
    expect(stateOf(started, id)).toBe('stopped')
    await until(started, '03:11:01')
    expect(stateOf(started, id)).toBe('running')
    expect((await client.send(new ListSchedulesCommand({}))).Schedules).toEqual([])
  })

  it('resumes the processes of a group, and stays where nobody has it deleted', async () => {
    await using started = await startScheduler()
    const { client, scaled } = started
    await stopOne(started)
    const names = { AutoScalingGroupName: scaled.groupName, ScalingProcesses: ['Launch'] }
    const Target = target('autoscaling:resumeProcesses', names)
    const request = schedule({ Target, ActionAfterCompletion: 'NONE' })
    await client.send(new CreateScheduleCommand(request))
    const isSuspended = async () =>
      (await scaled.group()).SuspendedProcesses?.some(({ ProcessName }) => ProcessName === 'Launch')
    expect(await isSuspended()).toBe(true)
    await until(started, '03:11:00')
    expect(await isSuspended()).toBe(false)
    const found = await client.send(new GetScheduleCommand({ Name: 'back' }))
    expect(found).toMatchObject({
      ScheduleExpression: 'at(2026-01-02T03:10:00)',
      ScheduleExpressionTimezone: 'UTC',
      CreationDate: expect.any(Date),
      Target: { RoleArn: HEAL_ARN, RetryPolicy: { MaximumRetryAttempts: 185 } },
    })
  })

  it('can be put off again and again, and taken back', async () => {
    await using started = await startScheduler()
    const { client } = started
    const id = await stopOne(started)
    const Target = target('ec2:startInstances', { InstanceIds: [id] })
    await client.send(new CreateScheduleCommand(schedule({ Target })))
    const at = (time: string) => schedule({ Target, ScheduleExpression: `at(2026-01-02T${time})` })
    await until(started, '03:09:00')
    await client.send(new UpdateScheduleCommand(at('03:15:00')))
    await until(started, '03:14:00')
    expect(stateOf(started, id)).toBe('stopped')
    await client.send(new DeleteScheduleCommand({ Name: 'back' }))
    await until(started, '03:30:00')
    expect(stateOf(started, id)).toBe('stopped')
    expect(await refusalOf(client.send(new UpdateScheduleCommand(at('03:40:00'))))).toBe(
      'ResourceNotFoundException (404): Schedule back does not exist.',
    )
  })

  it('runs at once if its time is past, and gives up after a client error', async () => {
    await using started = await startScheduler()
    const ScheduleExpression = 'at(2026-01-02T03:00:00)'
    await started.client.send(new CreateScheduleCommand(schedule({ ScheduleExpression })))
    await started.scaled.test.clock.advance(1000)
    expect((await started.client.send(new ListSchedulesCommand({}))).Schedules).toEqual([])
  })

  it('tries again after a server error, until it is done', async () => {
    await using started = await startScheduler()
    const { client, scaled } = started
    const { ec2 } = scaled.test
    const id = await stopOne(started)
    for (const { name } of ec2.snapshot().zones) ec2.setCapacity(name, false)
    const Target = target('ec2:startInstances', { InstanceIds: [id] })
    await client.send(new CreateScheduleCommand(schedule({ Target })))
    await until(started, '03:12:00')
    expect(stateOf(started, id)).toBe('stopped')
    for (const { name } of ec2.snapshot().zones) ec2.setCapacity(name, true)
    await until(started, '03:30:00')
    expect(stateOf(started, id)).toBe('running')
  })

  it('does no more than its role may', async () => {
    const policies = [policyOf({ Effect: 'Allow', Action: 'ec2:StopInstances', Resource: '*' })]
    await using started = await startScheduler([{ ...HEAL, policies }])
    const id = await stopOne(started)
    const Target = target('ec2:startInstances', { InstanceIds: [id] })
    await started.client.send(new CreateScheduleCommand(schedule({ Target })))
    await until(started, '03:30:00')
    expect(stateOf(started, id)).toBe('stopped')
  })
})

describe('refused', () => {
  it('is a name that is taken, but not the same request again', async () => {
    await using started = await startScheduler()
    const { client } = started
    const request = schedule({ ClientToken: 'once' })
    const first = await client.send(new CreateScheduleCommand(request))
    const again = await client.send(new CreateScheduleCommand(request))
    expect(again.ScheduleArn).toBe(first.ScheduleArn)
    expect(await refusalOf(client.send(new CreateScheduleCommand(schedule())))).toBe(
      'ConflictException (409): Schedule back already exists.',
    )
  })

  it.each([
    ['no time at all', { ScheduleExpression: 'at(noon)' }, /^Invalid Schedule Expression at\(noon/],
    ['a name with a blank', { Name: 'a b' }, /regular expression/],
    ['a call that reads', { Target: target('ec2:describeInstances', {}) }, /not supported/],
    ['a call that the lab lacks', { Target: target('sqs:sendMessage', {}) }, /lab's schedules/],
    ['what is no JSON', { Target: { ...target('ec2:startInstances', {}), Input: '{' } }, /JSON/],
    [
      'a role that nobody made',
      { Target: { ...target('ec2:startInstances', {}), RoleArn: `${HEAL_ARN}er` } },
      /must allow AWS EventBridge Scheduler to assume the role/,
    ],
  ])('is %s', async (_what, changes, words) => {
    await using started = await startScheduler()
    const call = started.client.send(new CreateScheduleCommand(schedule(changes)))
    const [code, message = ''] = (await refusalOf(call)).split(' (400): ')
    expect(code).toBe('ValidationException')
    expect(message).toMatch(words)
  })

  it('is a role that does not trust the service', async () => {
    await using started = await startScheduler([{ ...HEAL, trusts: ['ec2.amazonaws.com'] }])
    const call = started.client.send(new CreateScheduleCommand(schedule()))
    expect(await refusalOf(call)).toMatch(/^ValidationException .* assume the role/)
    expect(await started.trustOf('heal')).toContain('"Service":["ec2.amazonaws.com"]')
    await expect(started.trustOf('other')).rejects.toMatchObject({ name: 'NoSuchEntityException' })
  })

  it('is a role that the caller may not pass on', async () => {
    const policy = policyOf(
      { Effect: 'Allow', Action: 'scheduler:*', Resource: '*' },
      {
        Effect: 'Allow',
        Action: 'iam:PassRole',
        Resource: '*',
        Condition: { StringEquals: { 'iam:PassedToService': 'ec2.amazonaws.com' } },
      },
    )
    const authorize = createAuthorize(new Map([['AKIDTEST', [policy]]]))
    await using started = await startScheduler([HEAL], { authorize })
    const call = started.client.send(new CreateScheduleCommand(schedule()))
    expect(await refusalOf(call)).toBe(
      `AccessDeniedException (403): User: arn:aws:iam::${ACCOUNT}:user/AKIDTEST is not authorized to perform: iam:PassRole on resource: ${HEAL_ARN} because no identity-based policy allows the iam:PassRole action`,
    )
  })
})
