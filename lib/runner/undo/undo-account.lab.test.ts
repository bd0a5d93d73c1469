import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import {
  type Answer,
  instances,
  NO_ACLS,
  scriptedEc2,
} from '../../cluster/aws/testing/scripted-ec2.ts'
import { startTestApiServer, type TestApiServer } from '../../cluster/kube/testing/api-server.ts'
import type { Undo } from '../../base/model/journal.ts'
import { identify } from '../../base/std/process-identity.ts'
import { describeCluster } from '../../cluster/targets/describe.ts'
import { describeEks } from '../../cluster/targets/eks.ts'
import { readJournal } from '../run/journal.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { findInterruptedRuns, recoverRun } from '../supervisor/recover.ts'
import { createRun, type Run } from '../run/run.ts'
import { undoAll } from './undo.ts'

/**
 * Tests credentials of another account. EC2 finds nothing of the run there, but that doesn't prove
 * that its changes are undone.
 */
let api: TestApiServer
let out = ''
let count = 0
const LABELS = {
  'topology.kubernetes.io/zone': 'us-east-1a',
  'topology.kubernetes.io/region': 'us-east-1',
}

beforeAll(async () => {
  api = await startTestApiServer()
  out = await mkdtemp(join(tmpdir(), 'zonefall-account-'))
  await api.cluster.core.createNode({
    body: {
      metadata: { name: 'node-a', labels: LABELS },
      spec: { providerID: 'aws:///us-east-1a/i-0000000000000000a', unschedulable: true },
    },
  })
})
afterAll(async () => {
  await rm(out, { recursive: true })
  await api[Symbol.asyncDispose]()
})

const UNDOS: readonly Undo[] = [
  { kind: 'set-unschedulable', node: 'node-a', value: false },
  { kind: 'start-instances', instances: [{ id: 'i-0000000000000000a', node: 'node-a' }] },
  { kind: 'resume-processes', group: 'g', processes: ['Launch'], instances: ['i-1'] },
  { kind: 'restore-acl-association', subnetId: 'subnet-1', aclId: 'acl-1', token: 't' },
  { kind: 'delete-acl', token: 't' },
  { kind: 'terminate-launched', token: 't' },
]

/** An account with only these instances. */
const accountWith = (found: Answer) => {
  const identity = '<Account>222222222222</Account><Arn>arn</Arn>'
  return scriptedEc2(
    {
      GetCallerIdentity: [
        { xml: `<GetCallerIdentityResult>${identity}</GetCallerIdentityResult>` },
      ],
      // The first call looks for a launched instance by its token.
      DescribeInstances: [instances({}), found],
      DescribeAutoScalingGroups: [{ xml: '<DescribeAutoScalingGroupsResult/>' }],
      DescribeNetworkAcls: [NO_ACLS],
      StartInstances: [{ error: 'InvalidInstanceID.NotFound' }],
      SetInstanceHealth: [{ error: 'ValidationError' }],
      ResumeProcesses: [{ error: 'ValidationError' }],
    },
    0,
  )
}

/** A run with a dead supervisor, whose changes are all due. */
async function deadRun(endpoint: string, account?: string): Promise<Run> {
  count += 1
  const runId = `20260101-00000${count}-dead`
  const { kubeconfig, context } = api
  const { clusterUid, zones, kubernetesVersion } = await describeCluster(kubeconfig, context)
  const keys = { accessKeyId: 'a', secretAccessKey: 's', answersBehindMs: 0 }
  const run = await createRun(join(out, runId), {
    format: 2,
    runId,
    startedAt: '2026-01-01T00:00:00.000Z',
    startedAtEpochMs: 0,
    seed: 's',
    target: {
      kind: 'eks',
      kubeconfig,
      context,
      namespace: 'default',
      zones,
      capabilities: [],
      aws: { region: 'us-east-1', endpoint, ...keys, ...(account ? { account } : {}) },
      images: [],
      differences: [],
      kubernetesVersion,
    },
    options: { tier: 'full', keep: false, manifests: {}, require: [] },
    selected: [],
    supervisor: { pid: 1, startTicks: '0', bootId: 'of another boot' },
    clusterUid,
    lockKey: `cluster ${runId} ${identify()?.pid}`,
    before: {},
  })
  for (const undo of UNDOS) {
    const what = { scenario: 's', scope: 'scenario', action: undo.kind, undo } as const
    await run.journal.change(what, () => Promise.resolve())
  }
  return run
}

const dueOf = (run: Run) => run.journal.pending().map(({ undo }) => undo.kind)
const IN_AWS = UNDOS.map(({ kind }) => kind).filter((kind) => kind !== 'set-unschedulable')

test.for([
  ['that the run didn’t use', '111111111111'],
  ['that has none of the cluster’s nodes', undefined],
])('nothing counts as undone in an account %s', async ([, account]) => {
  await using aws = await accountWith(instances({}))
  const run = await deadRun(aws.url, account)
  const failures = await undoAll(run, run.journal.pending())
  expect(new Set(failures.map(({ change }) => change.undo.kind))).toEqual(new Set(IN_AWS))
  for (const { text } of failures) {
    expect(text).toMatch(/credentials belong to account 222222222222, but run .* changed .*account/)
  }
  expect(dueOf(run).toSorted()).toEqual(IN_AWS.toSorted())
})

test.for([
  ['the account is the run’s', '222222222222', instances({})],
  ['it has the other nodes', undefined, instances({ 'i-0000000000000000b': 'running' })],
] as const)('what is gone counts as undone if %s', async ([, account, found]) => {
  await using aws = await accountWith(found)
  const run = await deadRun(aws.url, account)
  expect(await undoAll(run, run.journal.pending())).toEqual([])
  expect(dueOf(run)).toEqual([])
})

test('the clean-up is refused before the first undo, and says how it works', async () => {
  await using aws = await accountWith(instances({}))
  const { id, journal } = await deadRun(aws.url, '111111111111')
  const found = (await findInterruptedRuns(out)).find(({ file }) => file.runId === id)
  if (!found) throw new Error('The run was not found.')
  expect(await recoverRun(found)).toMatchObject({
    outcome: 'refused',
    text: `The AWS credentials belong to account 222222222222, but run ${id} changed account 111111111111.`,
    hint: `With a profile of that account: AWS_PROFILE=NAME npx zonefall cleanup --run ${id}`,
  })
  const main = join(INSTALL_ROOT, 'lib/cli/main.ts')
  const args = [main, 'cleanup', '--out', out, '--run', id]
  await expect(promisify(execFile)(process.execPath, args)).rejects.toMatchObject({
    code: 3,
    stdout: expect.stringMatching(/^The AWS credentials belong to account 222222222222/),
    stderr: expect.stringMatching(/AWS_PROFILE=NAME npx zonefall cleanup --run/),
  })
  expect(aws.calls).toEqual(['GetCallerIdentity', 'GetCallerIdentity'])
  expect(readJournal(journal.path).filter(({ step }) => step.startsWith('undo'))).toEqual([])
})

test('the profile of a variable is written down for a clean-up without it', async () => {
  vi.stubEnv('AWS_PROFILE', 'staging')
  try {
    const { kubeconfig, context } = api
    const { description } = await describeEks({ kubeconfig, context, namespace: 'default' })
    expect(description.aws).toEqual({ region: 'us-east-1', profile: 'staging' })
  } finally {
    vi.unstubAllEnvs()
  }
})
