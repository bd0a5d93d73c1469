import { expect, test } from 'vitest'
import { asCandidates } from '../../discovery/existing/candidates.ts'
import { findProtocol, type Protocol } from '../../discovery/existing/protocol.ts'
import { manifest } from '../../discovery/survey/testing/manifests.ts'
import { discover } from '../../discovery/topology/discover.ts'
import { viewOfObjects } from '../../discovery/topology/view-of-objects.ts'

/** A broker with settings in Strimzi's form, and with this listener for clients. */
function protocolOf(name: string, protocol: string, port?: number): Protocol {
  const file = `listeners=CONTROLPLANE-9090://0.0.0.0:9090,REPLICATION-9091://0.0.0.0:9091,${name}://0.0.0.0:${name.slice(-4)}
listener.security.protocol.map=CONTROLPLANE-9090:SSL,REPLICATION-9091:SSL,${name}:${protocol}
controller.listener.names=CONTROLPLANE-9090
inter.broker.listener.name=REPLICATION-9091
listener.name.replication-9091.ssl.client.auth=required
listener.name.mutual-9094.ssl.client.auth=required`
  const objects = manifest('db', 'kafka', 3, {
    file,
    fileName: 'server.config',
    labels: { 'strimzi.io/cluster': 'db' },
  })
  const found = discover(viewOfObjects(objects.map((object) => ({ object, origin: '' }))).view)
  const [candidate] = asCandidates(new Map(found.map((one) => [one, []])))
  if (!candidate) throw new Error('No Kafka was found.')
  return findProtocol(candidate, 'kafka', undefined, port)
}

test.for([
  [
    'TLS-9093',
    'SSL',
    { port: 9093, hasTls: true, needsCertificate: false, caSecret: 'db-cluster-ca-cert' },
  ],
  ['APPS-9092', 'SASL_SSL', { port: 9092, hasTls: true }],
  ['PLAIN-9092', 'PLAINTEXT', { port: 9092, hasTls: false }],
  ['MUTUAL-9094', 'SSL', { port: 9094, needsCertificate: true }],
] as const)('clients use the listener %s', ([name, protocol, expected]) => {
  const { port, listeners } = protocolOf(name, protocol)
  expect(listeners.find((one) => one.port === port)).toMatchObject(expected)
  expect(listeners.filter(({ helper }) => helper)).toMatchObject([
    { helper: 'controller', port: 9090 },
  ])
})

test('the setting port comes first', () => {
  expect(protocolOf('PLAIN-9092', 'PLAINTEXT', 9091).port).toBe(9091)
})
