import { expect, test } from 'vitest'
import { answersFor, manifest } from '../../discovery/survey/testing/manifests.ts'

const options = (value: string) => ({ env: { JVM_EXTRA_OPTS: `-Xss1m -Dcassandra.${value}` } })
const file = (text: string) => ({ file: text, fileName: 'jvm-server.options' })

test.for<[{ env?: object; [field: string]: unknown }, string]>([
  [options('join_ring=false'), 'cant-tell'],
  [options('join_ring=$(JOIN)'), 'cant-tell'],
  [options('join_ring=true'), 'no-risk-found'],
  [options('write_survey=true'), 'cant-tell'],
  [options('write_survey=false'), 'no-risk-found'],
  [options('replace_address=10.0.1.7'), 'cant-tell'],
  [options('replace_address=$(OLD)'), 'cant-tell'],
  [options('replace_address_first_boot=10.0.1.7'), 'no-risk-found'],
  [options('join_ring=true -Xmx1g'), 'no-risk-found'],
  [file('-Dcassandra.replace_address=db-1.db'), 'cant-tell'],
  [file('#-Dcassandra.replace_address=db-1.db'), 'no-risk-found'],
  [{ container: { args: ['-Dcassandra.join_ring=false'] } }, 'cant-tell'],
  [file('-Dcassandra.join_ring=false'), 'cant-tell'],
  [file('#-Dcassandra.join_ring=false'), 'no-risk-found'],
])('nodes with %j give %s', ([more, answer]) => {
  const env = { CASSANDRA_SEEDS: 'db', ...more.env }
  expect(answersFor([manifest('db', 'cassandra', 3, { ...more, env })])).toEqual([answer])
})
