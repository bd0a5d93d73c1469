import { expect, test } from 'vitest'
import { fullImageName, pulledImageName } from './image-name.ts'

test.for([
  ['mongo:8.0', 'docker.io/library/mongo:8.0'],
  ['library/mongo:8.0', 'docker.io/library/mongo:8.0'],
  ['docker.io/mongo:8.0', 'docker.io/library/mongo:8.0'],
  ['index.docker.io/mongo:8.0', 'docker.io/library/mongo:8.0'],
  ['index.docker.io/valkey/valkey', 'docker.io/valkey/valkey'],
  ['docker.io/mongo:8.0@sha256:ab', 'docker.io/library/mongo:8.0@sha256:ab'],
  ['mongo@sha256:ab', 'docker.io/library/mongo@sha256:ab'],
  ['quay.io/mongo:8.0', 'quay.io/mongo:8.0'],
  ['localhost/mongo', 'localhost/mongo'],
  ['registry:5000/mongo', 'registry:5000/mongo'],
  ['[::1]:5000/team/mongo:8.0', '[::1]:5000/team/mongo:8.0'],
  ['Registry/mongo', 'Registry/mongo'],
  // Without a slash, this is an image with a tag.
  ['localhost:5000', 'docker.io/library/localhost:5000'],
] as const)('the full name of %s is %s', ([image, full]) => {
  expect([fullImageName(image), fullImageName(full)]).toEqual([full, full])
})

test.for([
  ['redis', 'docker.io/library/redis:latest'],
  ['x.io:5000/redis', 'x.io:5000/redis:latest'],
  ['x.io/redis:8', 'x.io/redis:8'],
  ['x.io/team/redis:8@sha256:ab', 'x.io/team/redis@sha256:ab'],
] as const)('%s is pulled as %s', ([image, pulled]) => {
  expect(pulledImageName(image)).toBe(pulled)
})
