import { expect, test } from 'vitest'
import { answersFor, object } from '../../../discovery/survey/testing/manifests.ts'
import { assess, type TestObject } from '../../../discovery/survey/testing/objects.ts'

const CLEAR = 'no-risk-found'
const ASYNC = 'async-commits'
const OFF = 'SET synchronous_commit = off'

const cluster = (more: object): TestObject[] =>
  object('Cluster', 'db', {
    apiVersion: 'postgresql.cnpg.io/v1',
    spec: {
      instances: 3,
      affinity: { topologyKey: 'topology.kubernetes.io/zone', podAntiAffinityType: 'required' },
      postgresql: { synchronous: { method: 'any', number: 1 } },
      ...more,
    },
  })
const withInit = (initdb: object): TestObject[] => cluster({ bootstrap: { initdb } })

test.for<[object, string]>([
  [{ postInitApplicationSQL: [`ALTER DATABASE app ${OFF}`] }, ASYNC],
  [{ postInitSQL: ["alter user app set synchronous_commit to 'local';"] }, ASYNC],
  [{ postInitTemplateSQL: [`ALTER ROLE ALL IN DATABASE app ${OFF}`] }, ASYNC],
  [{ database: 'shop', postInitSQL: [`ALTER ROLE "shop" ${OFF}`] }, ASYNC],
  [{ database: 'shop', owner: 'web', postInitSQL: [`ALTER ROLE web ${OFF}`] }, ASYNC],
  [{ postInitSQLRefs: { configMapRefs: [{ name: 'sql', key: 'off' }] } }, ASYNC],
  [{ postInitSQLRefs: { configMapRefs: [{ name: 'sql', key: 'comment' }] } }, CLEAR],
  [{ postInitSQL: [OFF, 'ALTER DATABASE app SET synchronous_commit = remote_apply'] }, CLEAR],
])('initdb with %j: %s', ([initdb, expected]) => {
  const data = { off: `ALTER DATABASE app\n  ${OFF};`, comment: `-- ALTER DATABASE app ${OFF};` }
  expect(answersFor([withInit(initdb), object('ConfigMap', 'sql', { data })])).toEqual([expected])
})

test.for([
  ['DATABASE app', 'high'],
  ['ROLE stats IN DATABASE app', 'low'],
])('the fix resets the setting of %s, and the risk is %s', ([of, severity]) => {
  const [database] = assess(withInit({ postInitSQL: [`ALTER ${of} ${OFF}`] }))
  expect(database?.risks.filter(({ id }) => id === ASYNC)).toMatchObject([
    { severity, fix: expect.stringContaining(`ALTER ${of} RESET synchronous_commit;`) },
  ])
})

test.for<[object, string]>([
  [{ primary: 'other' }, 'cant-tell'],
  [{ primary: 'db', self: 'west' }, 'cant-tell'],
  [{}, 'cant-tell'],
  [{ primary: 'db' }, CLEAR],
  [{ primary: 'west', self: 'west' }, CLEAR],
  [{ enabled: false }, CLEAR],
])('replica with %j: %s', ([replica, expected]) => {
  expect(answersFor([cluster({ replica: { source: 'other', ...replica } })])).toEqual([expected])
})
