import type { CoreV1Event } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { budgetMs } from '../../../base/std/budgets.ts'
import { CreationProblem } from './creation-problem.ts'

function failed(said: string, { what = 'Pod ring-0', at = 0 } = {}): CoreV1Event {
  return {
    metadata: {},
    involvedObject: {},
    reason: 'FailedCreate',
    message: `create ${what} in StatefulSet ring failed error: ${said}`,
    lastTimestamp: new Date(at),
  }
}
const POD = { metadata: { name: 'ring-0' } }
const NO_ACCOUNT =
  'pods "ring-0" is forbidden: error looking up service account db/backups: serviceaccount "backups" not found'

/** Whether a pod is hopeless at first, after some seconds, and after two minutes. */
function course(event: CoreV1Event): boolean[] {
  const problem = new CreationProblem()
  return [0, 3001, budgetMs('containerStarts') + 1].map(
    (nowMs) => problem.find([event], [], nowMs)[0]?.isHopeless ?? false,
  )
}

test.each([
  ['a missing account', NO_ACCOUNT],
  [
    'a policy',
    'pods "ring-0" is forbidden: violates PodSecurity "restricted:latest": runAsNonRoot',
  ],
  ['a webhook that says no', 'admission webhook "a.b" denied the request: no owner label'],
  ['a quota that wants limits', 'pods "ring-0" is forbidden: failed quota: q: must specify cpu'],
  ['a pod that is none', 'Pod "ring-0" is invalid: spec.hostname: Invalid value'],
])('%s never passes, and is told within seconds', (_, said) => {
  expect(course(failed(said))).toEqual([false, true, true])
})

test.each([
  ['a quota that is used up', 'pods "ring-0" is forbidden: exceeded quota: q, requested: pods=1'],
  ['an account that is being made', NO_ACCOUNT.replaceAll('backups', 'default')],
  ['a webhook that is away', 'Internal error occurred: failed calling webhook "a.b": refused'],
])('%s may pass, and is given its time', (_, said) => {
  expect(course(failed(said))).toEqual([false, false, true])
})

test('of a pod the last word counts, of a claim too, and none once the pod is there', () => {
  const claim = failed('exceeded quota', { at: 1, what: 'Claim disk-ring-0 for Pod ring-0' })
  const events = [claim, failed(NO_ACCOUNT), failed('other', { what: 'Pod ring-1' })]
  const said = (pods: (typeof POD)[]) =>
    new CreationProblem().find(events, pods).map(({ pod, said: words }) => `${pod}: ${words}`)
  expect(said([])).toEqual(['ring-0: exceeded quota', 'ring-1: other'])
  expect(said([POD])).toEqual(['ring-1: other'])
})

test('a pod that was there in between is given its time anew', () => {
  const problem = new CreationProblem()
  const look = (pods: (typeof POD)[], nowMs: number) =>
    problem.find([failed(NO_ACCOUNT)], pods, nowMs)[0]?.isHopeless
  expect([look([], 0), look([POD], 1000), look([], 4000), look([], 8000)]).toEqual([
    false,
    undefined,
    false,
    true,
  ])
})
