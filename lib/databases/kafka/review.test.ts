import { expect, test } from 'vitest'
import type { Member } from '../../base/model/database-definition.ts'
import type { Defaults, Details, Options, Topic } from './cluster.ts'
import { kafkaFacts } from './facts.ts'
import type { View } from './placement.ts'
import { diagnose, problems, review, unavailableWithout } from './review.ts'

const SAFE = { copies: 3, minInSync: 2 }
const DEFAULTS: Defaults = { topics: SAFE, offsets: SAFE, transactions: SAFE, electsUnclean: false }

interface Cluster extends Partial<Details> {
  /** A letter for the zone of each broker. */
  readonly zones?: string
  /** The same for their racks, and for the pods that are only controllers. */
  readonly racks?: string
  readonly controllers?: string
  readonly options?: Partial<Options>
}

function viewOf({
  zones = 'abc',
  racks = zones,
  controllers = '',
  options,
  ...more
}: Cluster = {}): View {
  const pods = (name: string, letters: string): Member<Details>[] =>
    Array.from(letters, (zone, at) => ({ pod: `${name}-${at}`, zone, ip: '', problems: [] }))
  const brokers = Array.from(zones, (_, id) => ({
    id,
    host: `db-${id}.db`,
    port: 9092,
    rack: racks[id],
  }))
  const details = { brokers, topics: [], defaults: DEFAULTS, voters: [0, 1, 2], ...more }
  const servers = pods('db', zones).map((pod, id) =>
    Object.assign(pod, { details: { id, ...details } }),
  )
  return {
    setup: 'db',
    options: { acks: 'all', ...options },
    servers,
    helpers: { controller: [...pods('db', zones), ...pods('controller', controllers)] },
  }
}

function topic(replicas: readonly number[], more: Partial<Topic> = {}): Topic {
  const partitions = [{ leader: replicas[0] ?? -1, replicas, inSync: replicas }]
  return { name: 'orders', isInternal: false, minInSync: 2, partitions, ...more }
}

const risksOf = (cluster: Cluster): string[] =>
  (review(viewOf(cluster)).risks ?? []).map(({ id, severity, zones = [], needsLuck }) =>
    [id, severity, zones.join(''), needsLuck && 'untried'].filter(Boolean).join(' '),
  )

test('risks name a database that already runs, and their fixes name its setup', () => {
  const view = viewOf({ voters: [1], options: { acks: 1 } })
  const { risks = [] } = review({ ...view, setup: 'existing', name: 'bus/kafka' })
  expect(risks.map(({ reason }) => reason.includes('existing'))).toEqual([false, false])
  expect(risks.map(({ reason }) => reason).join()).toContain('members of bus/kafka')
  expect(risks.map(({ fix }) => fix).join()).toContain("databases: { 'existing':")
})

test.for<[string, Cluster, ...string[]]>([
  ['three racks', { topics: [topic([0, 1, 2])] }],
  ['one broker in each zone, without racks', { racks: '' }],
  ['two brokers in each rack', { zones: 'abcabc' }],
  ['acks=1', { options: { acks: 1 } }, 'async-commits high abc'],
  ['two controllers in a zone', { zones: 'aabc' }, 'majority-in-one-zone high a'],
  ['one controller', { voters: [1] }, 'majority-in-one-zone high b'],
  [
    'controllers of their own in a zone',
    { controllers: 'ccc', voters: [7, 8, 9] },
    'majority-in-one-zone high c',
  ],
  ['controllers of their own in three', { controllers: 'abc', voters: [7, 8, 9] }],
  [
    'replicas that share a zone',
    { zones: 'abcabc', topics: [topic([0, 3, 1])] },
    'topic-replication high a',
  ],
  [
    'the same, with one replica in sync',
    { zones: 'abcabc', topics: [topic([0, 3, 1], { minInSync: 1 })] },
    'one-in-sync-replica medium',
  ],
  [
    'one copy of the offsets',
    { topics: [topic([2], { name: '__consumer_offsets', isInternal: true, minInSync: 1 })] },
    'topic-replication high c',
  ],
  ['the topic of another run', { topics: [topic([2], { name: 'zonefall_old' })] }],
  [
    'unclean elections',
    { topics: [topic([0, 1, 2], { electsUnclean: true })] },
    'unclean-election medium',
  ],
  [
    'one copy of offsets that nobody has committed yet',
    { defaults: { ...DEFAULTS, offsets: { copies: 1, minInSync: 1 } } },
    'too-few-copies high abc untried',
  ],
  [
    'a default of one copy that the topics override',
    { topics: [topic([0, 1, 2])], defaults: { ...DEFAULTS, topics: { copies: 1, minInSync: 2 } } },
    'too-few-copies medium abc',
  ],
  [
    'two brokers in a zone, without racks',
    { zones: 'abca', racks: '' },
    'too-few-copies high a',
    'too-few-copies high a untried',
    'too-few-copies high a untried',
  ],
])('%s', ([, cluster, ...expected]) => {
  expect(risksOf(cluster)).toEqual(expected)
})

test("only the zone that a user's topic needs makes its data unavailable", () => {
  const cluster = { zones: 'abcabc', topics: [topic([0, 3, 1])], options: { acks: 1 } } as const
  const { risks = [] } = review(viewOf(cluster))
  expect(unavailableWithout('a', risks)).toMatchObject([{ id: 'topic-replication' }])
  expect(unavailableWithout('b', risks)).toEqual([])
})

test.for<[string, Cluster]>([
  ['topics', { mayHideTopics: true }],
  ['settings of topic orders', { topics: [topic([0, 1, 2], { minInSync: undefined })] }],
  ["brokers' settings", { defaults: undefined }],
  [
    'broker 3 (elsewhere)',
    { brokers: [0, 1, 2, 3].map((id) => ({ id, host: 'elsewhere', port: 1 })) },
  ],
])('it has doubts if it lacks the %s', ([what, cluster]) => {
  const { doubts, answered } = review(viewOf(cluster))
  expect(doubts).toEqual([expect.stringContaining(what)])
  expect(answered).not.toContain('too-few-copies')
})

test("the objects' risk stays if the controllers' pods are not found", () => {
  expect(review(viewOf()).answered).toContain('majority-in-one-zone')
  expect(review(viewOf({ voters: [7, 8, 9] })).answered).not.toContain('majority-in-one-zone')
})

test('brokers without an active controller give that as the cause', () => {
  expect(diagnose(viewOf({ lacksController: true }), 'a')).toMatchObject([
    { id: 'majority-in-one-zone' },
  ])
  expect(diagnose(viewOf(), 'a')).toEqual([])
})

test('the cluster is not whole while a broker is missing or a replica lags', () => {
  const lagging = topic([], { partitions: [{ leader: 0, replicas: [0, 1, 2], inSync: [0, 1] }] })
  expect(problems(viewOf({ topics: [topic([0, 1, 2])] }))).toEqual([])
  expect(problems(viewOf({ topics: [lagging] }))).toHaveLength(1)
  expect(problems(viewOf({ brokers: [] }))).toHaveLength(3)
})

test('acks=0 is refused, because no write could be found lost', () => {
  expect(kafkaFacts.options({})).toEqual({ acks: 'all' })
  expect(() => kafkaFacts.options({ acks: 0 })).toThrow("must be 'all' or 1")
})

test("finds the login in JAAS settings, and in the variables of Bitnami's image", () => {
  const key = { secret: 'db', key: 'password' }
  const loginOf = (all: Parameters<typeof kafkaFacts.login>[0]['all'], text = '') =>
    kafkaFacts.login({ all, hasOthers: false }, [text])
  const app = { text: 'app' }
  expect(loginOf({}, '# user_old="x"')).toBeUndefined()
  expect(loginOf({}, 'required user_app="x";')).toEqual({ username: app, password: { text: 'x' } })
  expect(loginOf({ P: key }, 'required user_app="$(P)";')).toEqual({ username: app, password: key })
  expect(loginOf({ KAFKA_CLIENT_USERS: app, KAFKA_CLIENT_PASSWORDS: key })).toEqual({
    username: app,
    password: key,
  })
  expect(
    loginOf({ KAFKA_CLIENT_USERS: { text: 'app,b' }, KAFKA_CLIENT_PASSWORDS: key })?.password,
  ).toBe('unknown')
})

test("a copy's answer assumes the replication of topics, even if a Job has created one", () => {
  const { assumes } = review(viewOf({ topics: [topic([0, 1, 2])] }))
  expect(assumes).toEqual([expect.stringContaining('at least replication factor 3')])
})
