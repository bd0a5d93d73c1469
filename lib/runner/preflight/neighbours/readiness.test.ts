import { expect, test } from 'vitest'
import { neighbourhood, NOW, podIn, statefulSet } from '../testing/neighbours.ts'
import { node } from '../testing/outage-facts.ts'
import { lagsOf, lostBarePods, readinessOf } from './readiness.ts'

type Look = ReturnType<typeof neighbourhood>
const NODES = ['a1', 'b1', 'c1']
const lags = (...looks: Look[]) => {
  let before: ReturnType<typeof readinessOf> = []
  for (const look of looks.slice(0, -1)) before = readinessOf(look, NODES, before, NOW)
  return lagsOf(looks.at(-1)!, before, NOW).map(({ text }) => text)
}
const web = (replicas: number, shapes: object[], hash = 'abc') =>
  neighbourhood(
    shapes.map((shape, at) =>
      podIn('a', `web-${hash}-${at}`, {
        of: ['ReplicaSet', `web-${hash}`],
        labels: { 'pod-template-hash': hash },
        ...shape,
      }),
    ),
    { controllers: [{ kind: 'Deployment', name: 'shop/web', replicas }] },
  )
const db = (shapes = {}, given = {}) => neighbourhood(statefulSet('db', shapes), given)
const AWAY = { awayS: 10 }
const FLICKERS = { runsS: [5, 2] } as const

test('a member that is not Ready again is named', () => {
  expect(lags(db(), db())).toEqual([])
  expect(lags(db(), db({ b: AWAY }))).toEqual([
    'The StatefulSet shop/db has 2 Ready pods instead of 3 (not db-1).',
  ])
})

test('a pod is not Ready on a node that is not', () => {
  const nodes = [node('a1', {}, 'Unknown'), node('b1'), node('c1')]
  expect(lags(db(), db({}, { nodes }))).toHaveLength(1)
})

test.for<[string, Look, Look, number]>([
  ['was broken before', web(2, [{}, AWAY]), web(2, [{}, AWAY]), 0],
  ['was broken before, and is worse', web(2, [{}, AWAY]), web(2, [AWAY, AWAY]), 1],
  ['has scaled down', web(3, [{}, {}, {}]), web(1, [{}]), 0],
  ['has scaled down, and lost the rest', web(3, [{}, {}, {}]), web(1, [AWAY]), 1],
  ['scales up', web(1, [{}]), web(3, [{}, AWAY, AWAY]), 0],
  ['was in a rollout', web(1, [{}, {}]), web(1, [{}], 'new'), 0],
  ['was rolled out, and is broken', web(1, [{}]), web(1, [AWAY], 'new'), 1],
  ['is deleted', web(1, [{}]), neighbourhood([]), 0],
  ['gets no new pod for its evicted one', web(1, [{}]), web(1, []), 1],
  ['keeps crashing anyway', web(1, [FLICKERS]), web(1, [AWAY]), 0],
  ['crashes every few minutes', web(1, [{ runsS: [200, 150] }]), web(1, [AWAY]), 0],
  ['crashed only at its start', web(1, [{ runsS: [5, 100] }]), web(1, [AWAY]), 1],
  [
    'lost its node in an earlier run',
    web(1, [{ ...FLICKERS, reason: 'Unknown' }]),
    web(1, [AWAY]),
    1,
  ],
  ['has been crashing since the fault', web(1, [{}]), web(1, [FLICKERS]), 1],
  ['crashed once in the fault', web(1, [{}]), web(1, [{ runsS: [200, 5] }]), 0],
  ['has volumes, and restarted a while ago', db({ a: { runsS: [200, 150] } }), db({ a: AWAY }), 1],
])('a workload that %s', ([, before, after, count]) => {
  expect(lags(before, after)).toHaveLength(count)
})

test('a later fault asks for as much as the first one did, or for more', () => {
  expect(lags(db(), db({ a: AWAY }), db({ a: AWAY }))).toHaveLength(1)
  expect(lags(db({ a: AWAY }), db(), db({ a: AWAY }))).toHaveLength(1)
  expect(lags(db(), neighbourhood([]), db({ a: AWAY }))).toHaveLength(1)
})

test("an operator's pod is missing for as long as its volume is kept", () => {
  const pods = NODES.map(([zone]) =>
    podIn(zone, `pg-${zone}`, { of: ['Cluster', 'pg'], claim: `${zone}` }),
  )
  const kept = neighbourhood(pods.slice(1), { idleClaims: ['shop/a'] })
  expect(lags(neighbourhood(pods), kept)).toEqual([
    'The Cluster shop/pg has 2 Ready pods instead of 3.',
  ])
  expect(lags(neighbourhood(pods), neighbourhood(pods.slice(1)))).toEqual([])
})

test('Jobs, and workloads on other nodes, are not awaited', () => {
  const job = podIn('a', 'backup', { of: ['Job', 'backup'] })
  job.spec!.restartPolicy = 'OnFailure'
  const look = neighbourhood([job, podIn('b', 'far'), podIn('a', 'near')])
  const before = readinessOf(look, ['a1'], [], NOW)
  expect(before.map(({ name }) => name)).toEqual(['shop/near'])
  expect([lostBarePods(look, before), lostBarePods(neighbourhood([]), before)]).toEqual([
    [],
    before,
  ])
})

test.for<[string, Look, Look, boolean]>([
  ['a Deployment that still serves', web(2, [{}, {}]), web(2, [{}, AWAY]), true],
  ['a Deployment that is down', web(2, [{}, {}]), web(2, [AWAY, AWAY]), false],
  ['a Deployment with a volume', web(2, [{}, {}]), web(2, [{ claim: 'c' }, AWAY]), false],
  ['a StatefulSet', db(), db({ b: AWAY }), false],
])('whether the lag of %s is minor', ([, before, now, isMinor]) => {
  expect(lagsOf(now, readinessOf(before, NODES, [], NOW), NOW)).toMatchObject([{ isMinor }])
})
