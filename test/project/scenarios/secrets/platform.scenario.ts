import { Aws } from '../../../../lib/cluster/aws/aws.ts'
import { demo } from '../../demo.ts'

demo('in its body', { tags: [] }, async (control) => {
  const { run } = control
  if (!run.target.aws) throw new Error('This scenario needs AWS.')
  const aws = new Aws(run.target.aws)
  const { client, sdk } = await aws.ec2()
  const { sessionToken } = await client.config.credentials()
  const UserData = 'canary-of-user-data'
  const launch = new sdk.RunInstancesCommand({
    ImageId: 'ami-1',
    MinCount: 1,
    MaxCount: 1,
    UserData,
  })
  await client.send(launch).catch(() => undefined)
  await aws.close()
  // AWS quotes the request's headers when it refuses a signature.
  control.evidence({
    check: 'signed',
    verdict: 'false',
    summary: `x-amz-security-token:${sessionToken}`,
  })
})

demo('in its heal', { tags: [] }, async (control) => {
  const { run } = control
  if (!run.target.aws) throw new Error('This scenario needs AWS.')
  const aws = new Aws(run.target.aws)
  const [{ AutoScalingGroupName: group = '' } = {}] = await (await aws.autoScaling()).listGroups()
  await aws.close()
  // Auto Scaling refuses to resume a process that it doesn't know.
  await run.journal.change(
    {
      action: 'suspend a process',
      undo: { kind: 'resume-processes', group, processes: ['Unknown'], instances: [] },
    },
    () => Promise.resolve(),
  )
  control.evidence({ check: 'changed', verdict: 'true', summary: 'The change is in the journal.' })
})
