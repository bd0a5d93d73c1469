import { hash } from 'node:crypto'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { stringify } from 'yaml'
import { loadManifests } from './manifests.ts'

const TUTORIAL = join(import.meta.dirname, '../../databases/cassandra/testing/tutorial')

/**
 * The digests are those of the YAML on the tutorial's page. Other tests take our copy for the
 * tutorial, so its comments and layout may change, but not its objects.
 */
it('our copy of the tutorial has the tutorial’s objects', async () => {
  const digests = (await loadManifests(TUTORIAL)).map(({ object }) => [
    object.kind,
    hash('sha256', stringify(object, { sortMapEntries: true })).slice(0, 16),
  ])
  expect(Object.fromEntries(digests)).toEqual({
    StatefulSet: 'c71ec7a12ffcd1a5',
    Service: '0894049285eab13c',
    StorageClass: '7bb32f60c90c7488',
  })
})
