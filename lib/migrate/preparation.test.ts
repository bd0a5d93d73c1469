import { expect, test } from 'vitest'
import { type Answer, DONE, type Script, scriptedEc2 } from '../cluster/aws/testing/scripted-ec2.ts'
import type { SourceVolume } from './facts.ts'
import type { MigrationPlan, PlannedNode } from './plan.ts'
import { tryGivenMark } from './preparation.ts'
import { volumeOf } from './testing/nodes.ts'

const MADE: Answer = { xml: '<volumeId>vol-9</volumeId>' }
const AVAILABLE: Answer = {
  xml: '<volumeSet><item><volumeId>vol-9</volumeId><status>available</status></item></volumeSet>',
}

function nodeWith(source: Partial<SourceVolume>, index: number): PlannedNode {
  return {
    index,
    pod: `db-${index}`,
    instanceId: `i-${index}`,
    source: { ...volumeOf(`vol-${index}`), ...source },
    sourceZone: 'us-east-1a',
    zone: 'us-east-1a',
    claim: `data-db-${index}`,
    volume: `copy-${index}`,
  }
}

/** The findings, and the calls that create or delete. The last volume is a node's second one. */
async function tryWith(
  script: Script,
  sources: readonly Partial<SourceVolume>[] = [{}, {}],
): Promise<{ findings: string[]; changes: string[] }> {
  await using scripted = await scriptedEc2(
    {
      DescribeVolumes: [DONE, AVAILABLE],
      DescribeSnapshots: [DONE],
      CreateVolume: [MADE],
      CreateTags: [{ error: 'DryRunOperation', status: 412 }],
      DeleteVolume: [DONE],
      ...script,
    },
    0,
  )
  // The repetitions of a throttled call would take minutes.
  const retries = await scripted.ec2.client.config.retryStrategy()
  Object.assign(retries, {
    refreshRetryTokenForRetry: () => Promise.reject(new Error('No try is left.')),
  })
  const all = sources.map(nodeWith)
  const plan: MigrationPlan = {
    token: 'm',
    namespace: 'db',
    statefulSet: 'db',
    firstOrdinal: 0,
    template: 'data',
    storageClass: 'migrated',
    accessModes: ['ReadWriteOnce'],
    requestGiB: 1,
    fsType: 'xfs',
    form: 'csi',
    nodes: all.slice(0, -1),
    moreVolumes: all.slice(-1),
  }
  const findings = await tryGivenMark(scripted.ec2, plan, 'mark')
  return {
    findings: findings.map(({ severity, id, text }) => `${severity} ${id}: ${text}`),
    changes: scripted.calls.filter((call) => /^(Create|Delete)Volume/.test(call)),
  }
}

test.for([
  ['TagPolicyViolation', 400],
  ['VolumeLimitExceeded', 400],
  ['InvalidKMSKey.InvalidState', 400],
  ['UnauthorizedOperation', 403],
  ['ACodeOfNextYear', 400],
] as const)('a trial volume that gets %s refuses the migration', async ([error, status]) => {
  const { findings } = await tryWith({ CreateVolume: [{ error, status }] })
  expect(findings).toEqual([
    expect.stringMatching(`^refuse volume-refused: .*vol-0, with ${error}`),
  ])
})

test.for([
  ['throttling', { CreateVolume: [{ error: 'RequestLimitExceeded' }] }],
  ['an error of EC2', { CreateVolume: [{ error: 'InternalError', status: 500 }] }],
  ['a lack of capacity', { CreateVolume: [{ error: 'InsufficientVolumeCapacity', status: 500 }] }],
  ['an answer without a code', { CreateVolume: [{ error: '', status: 403 }] }],
  ['a refusal of another call', { DescribeVolumes: [DONE, { error: 'UnauthorizedOperation' }] }],
] as const)('%s is only a warning', async ([, script]) => {
  expect((await tryWith(script)).findings).toEqual([expect.stringMatching(/^warn untried/)])
})

test('copies that differ only in their names need one trial volume', async () => {
  const sources = [{ tags: { Name: 'a', x: '1', y: '2' } }, { tags: { y: '2', x: '1', Name: 'b' } }]
  expect(await tryWith({}, sources)).toEqual({
    findings: [],
    changes: ['CreateVolume', 'DeleteVolume vol-9'],
  })
})

test.for([{ tags: { CostCenter: 'old' } }, { encrypted: true, kmsKeyId: 'other' }])(
  'a later copy with %j is tried too, and the first trial volume is deleted',
  async (other) => {
    const script = { CreateVolume: [MADE, { error: 'TagPolicyViolation' }] }
    expect(await tryWith(script, [{}, {}, other])).toEqual({
      findings: [expect.stringMatching(/^refuse volume-refused: .*vol-2/)],
      changes: ['CreateVolume', 'CreateVolume', 'DeleteVolume vol-9'],
    })
  },
)

test('a denied tag refuses the migration', async () => {
  const { findings } = await tryWith({ CreateTags: [{ error: 'UnauthorizedOperation' }] })
  expect(findings).toEqual([expect.stringMatching(/^refuse permission/)])
})
