import { expect, test } from 'vitest'
import { inventoryOf } from './inventory.ts'
import { object, servers } from './testing/objects.ts'

test.for(['StatefulSet', 'Deployment', 'ReplicaSet', 'ReplicationController'])(
  'the servers of a %s belong to the database that survey finds',
  (kind) => {
    const pod = 'volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]'
    expect(inventoryOf(servers('mysql:8', 3306, { kind, pod })).servers).toMatchObject([
      { replicas: 3, database: { name: 'mysql' }, memberOf: { kind, name: 'db' } },
    ])
  },
)

test.for([
  ['', 1],
  ['command: [mysqld]', 1],
  ['command: [sleep, infinity]', 0],
] as const)('a Pod of MySQL with { %s } has %i servers', ([command, count]) => {
  const spec = `spec: { containers: [{ name: db, image: mysql, ${command} }] }`
  expect(inventoryOf(object('v1', 'Pod', 'db', spec)).servers).toHaveLength(count)
})
