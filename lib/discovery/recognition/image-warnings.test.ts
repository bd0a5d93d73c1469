import { join } from 'node:path'
import { expect, test } from 'vitest'
import { imageWarnings } from './image-warnings.ts'
import { readManifests } from '../../runner/project/manifests.ts'

test("the tutorial's MySQL is accepted, with one warning", async () => {
  const path = join(import.meta.dirname, '../../databases/mysql/testing/tutorial.yaml')
  const notices: string[] = []
  expect(await readManifests(path, (notice) => notices.push(notice))).toHaveLength(6)
  expect(notices).toEqual([
    expect.stringMatching(
      /tutorial\.yaml: the image \S+xtrabackup:1\.0 has .*schema 1.* Use mysql:8\.4/,
    ),
  ])
})

test.for<[string, number]>([
  ['gcr.io/google-samples/cassandra:v11', 1],
  ['gcr.io/google_samples/cassandra:v12', 1],
  ['mirror.example.com/gcr.io/google-samples/xtrabackup:1.0', 1],
  ['gcr.io/google-samples/cassandra:v13', 0],
  ['example.com/xtrabackup:1.0', 0],
  ['mysql:8.4', 0],
])('%s gets %i warnings', ([image, count]) => {
  const spec = { initContainers: [{ name: 'c', image }] }
  const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db' }, spec }
  expect(imageWarnings([{ object, origin: 'db.yaml' }])).toHaveLength(count)
})
