import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { Aws } from '../../lib/cluster/aws/aws.ts'
import {
  loadRequestCheck,
  refuseWrongRequests,
} from '../../lib/cluster/aws/testing/check-request.ts'
import { judgeArc } from '../../lib/faults/shift-refusals.ts'
import { ACCOUNT, startSimulatedAccount } from '../benches/simulated-account.ts'

/** ARC is the lab's, and the caller has the policy that `init` writes for the cluster `mine`. */
const clusterArn = `arn:aws:eks:us-east-1:${ACCOUNT}:cluster/mine`
const OURS = { clusterArn, comment: 'zonefall r-1' }
const THEIRS = { clusterArn, comment: 'on call' }

async function setUp(statements: readonly unknown[] = []) {
  const account = await startSimulatedAccount(true, [], undefined, statements)
  const aws = new Aws(account.access)
  onTestFinished(async () => {
    await aws.close()
    await account[Symbol.asyncDispose]()
  })
  const arc = await aws.zonalShifts()
  refuseWrongRequests(arc.client, await loadRequestCheck('@aws-sdk/client-arc-zonal-shift'))
  return { account, aws, arc }
}

test("a run's shift is cancelled only once it is a minute old, and a second undo does no harm", async () => {
  const { account, arc } = await setUp()
  await arc.start(OURS, 'use1-az1', 20)
  // As when the SDK repeats a call whose answer was lost.
  await arc.start(OURS, 'use1-az1', 20)
  const stop = new AbortController()
  const early = arc.cancel(OURS, stop.signal)
  await delay(300)
  stop.abort()
  await expect(early).rejects.toMatchObject({ name: 'AbortError' })
  expect(await arc.list(clusterArn)).toEqual([{ awayFrom: 'use1-az1', comment: OURS.comment }])
  await account.advance(61_000)
  await Promise.all([arc.cancel(OURS), arc.cancel(OURS)])
  await arc.cancel(OURS)
  expect(await arc.list(clusterArn)).toEqual([])
})

test("somebody else's shift refuses ours, and outlasts our undo", async () => {
  const { account, aws, arc } = await setUp()
  expect(await judgeArc(aws, clusterArn)).toEqual([])
  await arc.start(THEIRS, 'use1-az2', 5)
  await expect(arc.start(OURS, 'use1-az1', 20)).rejects.toMatchObject({ name: 'ConflictException' })
  await account.advance(61_000)
  await arc.cancel(OURS)
  expect(await judgeArc(aws, clusterArn)).toMatchObject([{ check: 'other zones' }])
})

test('the role of init reaches no other cluster', async () => {
  const { aws, arc } = await setUp()
  const other = { ...OURS, clusterArn: `${clusterArn}-2` }
  await expect(arc.start(other, 'use1-az1', 20)).rejects.toMatchObject({
    name: 'AccessDeniedException',
  })
  expect(await judgeArc(aws, other.clusterArn)).toMatchObject([
    { check: 'rights', text: expect.stringContaining('init --force') },
  ])
})

test('a cluster without zonal shift is refused with the command that enables it', async () => {
  const { aws } = await setUp([{ Effect: 'Allow', Action: 'arc-zonal-shift:*', Resource: '*' }])
  const command =
    'update-cluster-config --region us-east-1 --name mine-2 --zonal-shift-config enabled=true'
  expect(await judgeArc(aws, `${clusterArn}-2`)).toMatchObject([
    { check: 'faults', todo: expect.stringContaining(command) },
  ])
})
