import { expect, test, vi } from 'vitest'
import { imagesOfUser, notesOnMovedImages, notesOnPulls } from './images.ts'
import { parseManifests } from '../../cluster/manifests/manifests.ts'
import { repositoryOf } from '../../cluster/manifests/testing/repository.ts'

test.for([
  ['own', [expect.stringContaining('The lab lacks example.com/b:1. ')]],
  ['auto', []],
] as const)('the note on images that the lab lacks, with labImages %s', ([labImages, notes]) => {
  vi.stubEnv('ZONEFALL_LAB_IMAGES', '')
  const images = [
    { name: 'example.com/a:1', source: 'loaded' },
    { name: 'example.com/b:1', source: 'pulled' },
  ] as const
  const found = notesOnPulls(images, { labImages })
  vi.unstubAllEnvs()
  expect(found).toEqual(notes)
})

test('the images are those of the database and its operator, without the parts that are off', async () => {
  const database = `
apiVersion: pxc.percona.com/v1
kind: PerconaXtraDBCluster
metadata: { name: shop }
spec:
  pxc: { size: 3, image: 'example.com/server:1' }
  haproxy: { enabled: true, image: 'example.com/haproxy:1' }
  proxysql: { enabled: false, image: 'example.com/proxysql:1', sidecars: [{ image: a }] }
`
  const operator = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: operator }
spec: { template: { spec: { containers: [{ name: a, image: 'example.com/operator:1' }] } } }
`
  const objects = parseManifests(operator, 'operator.yaml')
  const installations = [{ path: 'operator.yaml', namespace: 'a', objects }]
  const manifests = { mysql: repositoryOf({ 'db.yaml': database }) }
  expect(
    await imagesOfUser(['mysql'], manifests, { namespace: 'a', databases: [], installations }),
  ).toEqual(['server', 'haproxy', 'operator'].map((name) => `example.com/${name}:1`))
})

test("Bitnami's images with a version have moved, but not those of a mirror", () => {
  const given = [
    'docker.io/bitnami/cassandra:5.0.5',
    'docker.io/bitnami/cassandra:latest',
    'docker.io/bitnamilegacy/cassandra:5.0.5',
    'example.com/bitnami/cassandra:5.0.5',
  ]
  expect(notesOnMovedImages(given)).toEqual([
    expect.stringContaining('try docker.io/bitnamilegacy/cassandra:5.0.5'),
  ])
})
