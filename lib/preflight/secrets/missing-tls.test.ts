import { expect, test } from 'vitest'
import { etcdFacts } from '../../databases/etcd/facts.ts'
import { parseManifests } from '../../manifests/manifests.ts'
import type { DatabaseAccess } from '../../model/database-access.ts'
import { noteOnMissingTls } from './missing-tls.ts'

function noteOn(args: readonly string[], given?: DatabaseAccess): string | undefined {
  const text = `
apiVersion: v1
kind: Secret
metadata: { name: certs }
stringData: { ca.crt: a, tls.crt: b, tls.key: c }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  replicas: 3
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers:
        - { name: db, image: quay.io/coreos/etcd:v3.5.21, command: ${JSON.stringify(['etcd', ...args])} }
      volumes: [{ name: certs, secret: { secretName: certs } }]
`
  return noteOnMissingTls(parseManifests(text, 'db.yaml'), etcdFacts, { setup: 'votes', given })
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
