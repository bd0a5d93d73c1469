import { expect, test } from 'vitest'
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
