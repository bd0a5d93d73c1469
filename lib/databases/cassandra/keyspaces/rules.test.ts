import { expect, test } from 'vitest'
import { assess } from '../../../discovery/survey/testing/objects.ts'
import { answersFor, job, manifest } from '../../../discovery/survey/testing/manifests.ts'

test.for([
  ['system_traces', false],
  ['SYSTEM_DISTRIBUTED', false],
  ['system_auth', true],
  ['system_orders', true],
] as const)('one copy of %s is a risk: %s', ([name, isRisk]) => {
  const cql = `ALTER KEYSPACE ${name} WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};`
  const [answer] = answersFor([manifest('db', 'cassandra', 3), job(`cqlsh -e "${cql}"`)])
  expect(answer?.includes('keyspace-replication')).toBe(isRisk)
})

test.for([
  ['cqlsh -e "CQL"', false],
  ['q="CQL"', true],
] as const)('after a Job with %j, the keyspace has one copy: %s', ([script, isRisk]) => {
  const withCopies = (verb: string, copies: number): string =>
    `${verb} KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': ${copies}};`
  const running = (name: string, line: string) =>
    manifest(name, 'tools', 1, { kind: 'Job', container: { command: ['sh', '-c', line] } })
  const [answer] = answersFor([
    manifest('db', 'cassandra', 3),
    running('create', `cqlsh -e "${withCopies('CREATE', 1)}"`),
    running('mend', script.replace('CQL', withCopies('ALTER', 3))),
  ])
  expect(answer?.includes('keyspace-replication')).toBe(isRisk)
})

test.for([
  ["'dc1': 4", 3, true],
  ["'dc1': 4", 6, true],
  ["'replication_factor': 5", 3, true],
  ["'dc1': 5", 5, false],
  ["'dc1': 6", 6, false],
  ["'dc1': 3, 'elsewhere': 3", 3, false],
] as const)(
  'the copies %s on %i servers lose QUORUM with a zone: %s',
  ([copies, count, isRisk]) => {
    const cql = `CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', ${copies}};`
    const [answer] = answersFor([manifest('db', 'cassandra', count), job(`cqlsh -e "${cql}"`)])
    expect(answer?.includes('keyspace-replication')).toBe(isRisk)
  },
)

test.for([
  ['SimpleSnitch', "'datacenter1': 3", 'no-risk-found'],
  ['SimpleSnitch', "'east': 3", 'cant-tell'],
  ['GossipingPropertyFileSnitch', "'east': 3", 'no-risk-found'],
  ['GossipingPropertyFileSnitch', "'East': 3", 'cant-tell'],
  ['GossipingPropertyFileSnitch', "'east': 1, 'west': 2", 'cant-tell'],
  ['GossipingPropertyFileSnitch', "'replication_factor': 3", 'no-risk-found'],
  ['GossipingPropertyFileSnitch', "'$DC': 3", 'no-risk-found'],
  ['Ec2Snitch', "'us-east': 3", 'no-risk-found'],
  ['Ec2Snitch', "'ap-southeast-2': 3", 'no-risk-found'],
  ['Ec2Snitch', "'east': 3", 'cant-tell'],
  ['GoogleCloudSnitch', "'europe-west1': 3", 'no-risk-found'],
] as const)('with %s and CASSANDRA_DC=east, the copies %s give %s', ([snitch, copies, answer]) => {
  const env = { CASSANDRA_SEEDS: 'db', CASSANDRA_ENDPOINT_SNITCH: snitch, CASSANDRA_DC: 'east' }
  const cql = `CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', ${copies}};`
  const objects = [manifest('db', 'cassandra', 3, { env }), job(`cqlsh -e "${cql}"`)]
  expect(answersFor(objects)).toEqual([answer])
})

test.for([
  ['East', true],
  ['west', false],
] as const)('the datacenter %s is taken for a misspelling of east: %s', ([name, isAlike]) => {
  const env = { CASSANDRA_ENDPOINT_SNITCH: 'GossipingPropertyFileSnitch', CASSANDRA_DC: 'east' }
  const cql = `CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', '${name}': 3};`
  const [ring] = assess(manifest('db', 'cassandra', 3, { env }), job(`cqlsh -e "${cql}"`))
  const { reason } = ring!.risks.find(({ id }) => id === 'keyspace-replication')!
  expect(reason.includes('the nodes are in east')).toBe(isAlike)
})
