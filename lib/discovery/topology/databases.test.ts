import { expect, test } from 'vitest'
import { assess, nodes, type TestObject, workload } from '../survey/testing/objects.ts'

/** A StatefulSet that an operator has made for the object with this uid. */
function madeFor(uid: string, ...set: Parameters<typeof workload>): TestObject[] {
  const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: uid, uid, controller: true }
  return workload(...set).map((one) =>
    one.kind === 'StatefulSet'
      ? { ...one, metadata: { namespace: 'shop', name: set[0], ownerReferences: [owner] } }
      : one,
  )
}

const labelled = (name: string, on: string) =>
  workload(name, 'spilo', on, { labels: { 'cluster-name': name } })
const partsOf = (...objects: TestObject[][]) =>
  assess(nodes(), ...objects).map(({ parts }) => parts)

test.for(['orders-replica', 'orders-standby'])(
  'the StatefulSet %s of another object is a database of its own beside orders',
  (name) => {
    const apart = [['orders'], [name]]
    const orders = madeFor('one', 'orders', 'mariadb', 'a1')
    expect(partsOf(orders, madeFor('two', name, 'mariadb', 'b1 c1'))).toEqual(apart)
    expect(partsOf(orders, workload(name, 'mariadb', 'b1 c1'))).toEqual(apart)
    expect(partsOf(labelled('orders', 'a1'), labelled(name, 'b1 c1'))).toEqual(apart)
  },
)

test("a neighbour with a role in its name doesn't hide that a database has one pod", () => {
  const [orders] = assess(nodes(), labelled('orders', 'a1'), labelled('orders-standby', 'b1 c1'))
  expect(orders?.risks.map(({ id }) => id)).toContain('single-pod')
})

test('the StatefulSets of one object are one database', () => {
  expect(
    partsOf(
      madeFor('one', 'cache-leader', 'redis', 'a1'),
      madeFor('one', 'cache-follower', 'redis', 'b1 c1'),
    ),
  ).toEqual([['cache-follower', 'cache-leader']])
})

test('Sentinels belong to their servers, also if they have an object of their own', () => {
  const sentinel = { container: { command: ['redis-sentinel'] } }
  expect(
    partsOf(
      madeFor('one', 'cache', 'redis', 'a1 b1 c1'),
      madeFor('two', 'cache-sentinel', 'redis', 'a1 b1 c1', sentinel),
    ),
  ).toEqual([['cache', 'cache-sentinel']])
})

test('workloads that share a Service are joined with others by their own names', () => {
  const peers = { serviceName: 'peers' }
  expect(
    partsOf(
      workload('cache-primary', 'redis', 'a1', peers),
      workload('cache-replica', 'redis', 'b1', peers),
      workload('cache-standby', 'redis', 'c1'),
    ),
  ).toEqual([['cache-primary', 'cache-replica', 'cache-standby']])
})
