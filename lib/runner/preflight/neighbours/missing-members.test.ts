import { expect, test } from 'vitest'
import { neighbourhood, NOW, podIn, statefulSet } from '../testing/neighbours.ts'
import { missingMembers } from './missing-members.ts'

type Look = ReturnType<typeof neighbourhood>
const missing = ({ neighbours }: Look, zone = 'a', consent = {}) =>
  missingMembers(neighbours, [{ zones: [zone], nodes: [`${zone}1`] }], consent, NOW)
const AWAY = { awayS: 10 }
const short = neighbourhood(statefulSet('db', { b: AWAY }))
const sets = (replicas: number) => ({
  controllers: [{ kind: 'StatefulSet', name: 'shop/db', replicas }],
})
const racks = (b: object) =>
  neighbourhood(
    ['a', 'b', 'c'].map((zone) =>
      podIn(zone, `${zone}-0`, { of: ['StatefulSet', zone], claim: zone, ...(zone === 'b' && b) }),
    ),
  )
const apps = (claim?: string) =>
  neighbourhood(
    ['a', 'b'].map((zone) =>
      podIn(zone, zone, {
        of: ['ReplicaSet', 'web'],
        ...(claim && { claim }),
        ...(zone === 'b' && AWAY),
      }),
    ),
  )
const pending = (zone: string) =>
  neighbourhood(
    [
      ...statefulSet('db'),
      podIn(undefined, 'db-3', { of: ['StatefulSet', 'db'], claim: 'x', ...AWAY }),
    ],
    {
      volumes: [
        {
          spec: {
            claimRef: { namespace: 'shop', name: 'x' },
            nodeAffinity: {
              required: {
                nodeSelectorTerms: [
                  {
                    matchExpressions: [
                      { key: 'topology.kubernetes.io/zone', operator: 'In', values: [zone] },
                    ],
                  },
                ],
              },
            },
          },
          status: { phase: 'Bound' },
        },
      ],
    },
  )

test('the refusal names the member, and the entry of the consent that lifts it', () => {
  const [found] = missing(short)
  expect(found?.text).toContain(
    'shop/db on the same nodes already lacks a member: db-1 in b is not Ready',
  )
  const entry = /add (\S+) to "acceptedLosses"/.exec(found!.todo)![1]
  expect(missing(short, 'a', { acceptedLosses: entry })).toEqual([])
  expect(missing(short, 'a', { acceptedLosses: 'shop/other:second-member' })).toHaveLength(1)
  expect(missing(short, 'a', { acceptedLosses: 'shop/db:no-volume' })).toHaveLength(1)
})

test.for<[string, Look, number]>([
  ['is whole', neighbourhood(statefulSet('db')), 0],
  ['lacks a member in the same zone', neighbourhood(statefulSet('db', { a: AWAY })), 0],
  [
    'has a member that is Ready between crashes',
    neighbourhood(statefulSet('db', { b: { runsS: [5, 2] } })),
    1,
  ],
  ['lacks a pod that was never made', neighbourhood(statefulSet('db'), sets(4)), 1],
  ['has only one of its pods', neighbourhood(statefulSet('db').slice(0, 1), sets(3)), 1],
  ['is being scaled down', neighbourhood(statefulSet('db', { c: AWAY }), sets(2)), 0],
  ['has no Ready member in the zone', neighbourhood(statefulSet('db', { b: AWAY }).slice(1)), 0],
  ['has a Pending pod with a volume in another zone', pending('b'), 1],
  ['has a Pending pod with a volume in the same zone', pending('a'), 0],
  ['has a StatefulSet for each zone', racks(AWAY), 1],
  ['has one for each zone, during an upgrade', racks({ ...AWAY, image: 'db:2' }), 1],
  ['has lost an arbiter without a volume', racks({ ...AWAY, claim: undefined }), 1],
  ['runs beside another program that is down', racks({ ...AWAY, image: 'other' }), 0],
  [
    'runs beside another release that is down',
    racks({ ...AWAY, labels: { 'app.kubernetes.io/instance': 'x' } }),
    0,
  ],
  ['has no volumes', apps(), 0],
  ['shares one volume', apps('uploads'), 0],
])('a neighbour that %s', ([, look, count]) => {
  expect(missing(look)).toHaveLength(count)
})

test('only a member that may be restarting is worth a wait', () => {
  const lasting = (awayS: number) =>
    missing(neighbourhood(statefulSet('db', { b: { awayS } })))[0]?.isLasting
  expect([lasting(290), lasting(310)]).toEqual([false, true])
})
