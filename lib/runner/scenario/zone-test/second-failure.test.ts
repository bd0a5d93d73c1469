import type { V1Pod, V1Volume } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import type { ZoneTrial } from '../../../base/model/zone-trial.ts'
import { evaluateTrial } from '../../../verdict/trial/evaluate-trial.ts'
import type { TrialPlan } from '../../../verdict/trial/record.ts'
import { runTrial, type SecondFailure } from './run-trial.ts'
import { whyNotEmptied } from '../../../faults/discard-claims.ts'
import { notReplaced } from './second-failure.ts'
import { type Model, modelWorld, recordOf } from './testing/model-world.ts'

const PLAN: TrialPlan = {
  zone: 'a',
  others: ['b', 'c'],
  fault: 'zone-outage',
  secondFailure: 'restart',
  hasOneWriter: true,
  hasPrimary: true,
  limitMs: 60_000,
  rpoMs: 0,
  holdMs: 0,
}

/** @param isStuck gets the seconds since the restart */
async function trial(
  isStuck: (seconds: number) => boolean,
  model: Model = {},
  plan = PLAN,
): Promise<ZoneTrial> {
  const world = modelWorld(model, true)
  const failAgain = async (): Promise<SecondFailure> => {
    const atNs = world.nowNs()
    const stuck = [{ pod: 'db-2', state: 'It is away' }]
    return {
      pods: ['db-2'],
      stuck: async () => (isStuck((world.nowNs() - atNs) / 1e9) ? stuck : []),
    }
  }
  const course = await runTrial({ ...world, failAgain }, plan)
  return evaluateTrial(recordOf(world, plan, course)).test.trial
}

test('the zone stays dark until the restarted server is back, and the clients are steady', async () => {
  const row = await trial((seconds) => seconds < 40)
  expect(row).toMatchObject({ survived: true, secondFailure: 'restart', secondPods: ['db-2'] })
  expect(row.darkMs).toBeGreaterThan((52 + 20 + 40 + 20) * 1000)
})

test('a server that crashes again fails the trial, although the clients are served', async () => {
  expect(await trial((seconds) => seconds > 10)).toMatchObject({
    survived: false,
    problemKinds: ['not-restarted'],
    causes: [{ id: 'no-restart-without-zone' }],
  })
})

test('a restart that costs the quorum ends the trial at the limit', async () => {
  const row = await trial(() => true, { serves: (_, { isDark, since }) => !isDark || since < 80 })
  expect(row.problemKinds).toEqual(expect.arrayContaining(['not-restarted', 'over-limit']))
  expect(row.darkMs).toBeLessThan(160_000)
})

test('a deadline during the restart leaves the trial undecided', async () => {
  const row = await trial(
    () => true,
    {},
    { ...PLAN, deadline: { ms: 100_000, reason: 'Too late.' } },
  )
  expect([row.survived, row.problems[0]]).toEqual([null, 'Too late.'])
})

function pod(name: string, kind: string, uid: string, isReady = true): V1Pod {
  const owner = { apiVersion: 'apps/v1', kind, name: kind, uid: kind, controller: true }
  return {
    metadata: { name, uid: `${name}-${uid}`, ownerReferences: [owner] },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }],
    },
  }
}

test('a server must return under its name, and a proxy under any', () => {
  const other = pod('proxy-b', 'ReplicaSet', 'old')
  const before = [pod('db-2', 'StatefulSet', 'old'), pod('proxy-a', 'ReplicaSet', 'old'), other]
  const stuck = (...now: V1Pod[]): unknown =>
    notReplaced(['db-2', 'proxy-a'], before, [other, ...now])
  const proxy = pod('proxy-c', 'ReplicaSet', 'new')
  expect(stuck()).toMatchObject([{ pod: 'db-2', isUncreated: true }, { pod: 'proxy-a' }])
  expect(stuck(proxy, pod('db-0', 'StatefulSet', 'new'))).toMatchObject([{ pod: 'db-2' }])
  expect(stuck(proxy, pod('db-2', 'StatefulSet', 'new', false))).toMatchObject([{ pod: 'db-2' }])
  expect(stuck(proxy, pod('db-2', 'StatefulSet', 'new'))).toEqual([])
})

test.for<[Partial<V1Volume>, boolean]>([
  [{ persistentVolumeClaim: { claimName: 'data-db-0' } }, true],
  [{ emptyDir: {} }, true],
  [{ persistentVolumeClaim: { claimName: 'shared' } }, false],
  [{ hostPath: { path: '/data' } }, false],
])('the volume %j can be emptied: %s', ([volume, isEmptied]) => {
  const containers = [{ name: 'db', volumeMounts: [{ name: 'data', mountPath: '/data' }] }]
  const spec = { containers, volumes: [{ name: 'data', ...volume }] }
  expect(whyNotEmptied({ metadata: { name: 'db-0' }, spec }) === undefined).toBe(isEmptied)
})
