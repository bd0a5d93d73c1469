import { expect, test } from 'vitest'
import { etcdFacts } from '../../../databases/etcd/facts.ts'
import { kafkaFacts } from '../../../databases/kafka/facts.ts'
import type { DatabaseAccess } from '../../../base/model/database-access.ts'
import { object, servers } from '../../../discovery/recognition/testing/objects.ts'
import { inventoryOf } from '../../../discovery/recognition/inventory.ts'
import { noteOnMissingTls } from './missing-tls.ts'

function noteOn(args: readonly string[], given?: DatabaseAccess): string | undefined {
  const objects = [
    ...object('v1', 'Secret', 'certs', 'stringData: { ca.crt: a, tls.crt: b, tls.key: c }'),
    ...servers('quay.io/coreos/etcd:v3.5.21', 2379, {
      container: `command: ${JSON.stringify(['etcd', ...args])}`,
      pod: 'volumes: [{ name: certs, secret: { secretName: certs } }]',
    }),
  ]
  return noteOnMissingTls(inventoryOf(objects), etcdFacts, { setup: 'votes', given })
}

const HTTPS = '--listen-client-urls=https://0.0.0.0:2379'
const tls = { secret: 'certs', caKey: 'ca.crt' }

test('servers that demand TLS get the setting to paste', () => {
  expect(noteOn([HTTPS])).toContain(
    "databases: { 'votes': { tls: { secret: 'certs', caKey: 'ca.crt' } } }",
  )
  expect(noteOn([HTTPS])).toContain('also set certKey and keyKey')
  expect(noteOn([HTTPS], { tls })).toBeUndefined()
})

test('TLS between the servers is no reason for a note', () => {
  const args = ['--listen-peer-urls=https://0.0.0.0:2380', '--peer-client-cert-auth=true']
  expect(noteOn(args)).toBeUndefined()
})

test('a CA is not enough for servers that ask for a certificate', () => {
  const args = [HTTPS, '--client-cert-auth=true']
  expect(noteOn(args, { tls })).toContain("certKey: 'tls.crt', keyKey: 'tls.key'")
  expect(noteOn(args, { tls: { ...tls, certKey: 'tls.crt', keyKey: 'tls.key' } })).toBeUndefined()
})

test.for([
  ['--client-cert-auth', true],
  ['--client-cert-auth=false', false],
  ['--peer-client-cert-auth', false],
] as const)('etcd with %s asks for a certificate: %s', ([flag, asks]) => {
  expect(noteOn([flag, HTTPS], { tls }) !== undefined).toBe(asks)
})

test.for([
  ['SSL', 'KAFKA_SSL_CLIENT_AUTH', 'required', true],
  ['SSL', 'KAFKA_SSL_CLIENT_AUTH', 'requested', false],
  ['SSL', 'KAFKA_LISTENER_NAME_CONTROLLER_SSL_CLIENT_AUTH', 'required', false],
  ['SASL_SSL', 'KAFKA_SSL_CLIENT_AUTH', 'required', false],
  ['SASL_SSL', 'KAFKA_LISTENER_NAME_CLIENT_SSL_CLIENT_AUTH', 'required', true],
] as const)(
  'Kafka with %s and %s=%s asks for a certificate: %s',
  ([protocol, name, value, asks]) => {
    const env = [
      { name: 'KAFKA_LISTENER_SECURITY_PROTOCOL_MAP', value: `CLIENT:${protocol}` },
      { name, value },
    ]
    const objects = servers('apache/kafka:4.1.0', 9092, {
      container: `env: ${JSON.stringify(env)}`,
    })
    const note = noteOnMissingTls(inventoryOf(objects), kafkaFacts, {
      setup: 'kafka',
      given: { tls },
    })
    expect(note !== undefined).toBe(asks)
  },
)
