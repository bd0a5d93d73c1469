import { expect, test } from 'vitest'
import { keptEndpoints, type Slice } from './shifted-endpoints.ts'

/** Its name begins with that of its Service, and each letter of `zones` is an endpoint. */
function slice(name: string, zones: string, namespace = 'shop'): Slice {
  const labels = { 'kubernetes.io/service-name': name.replace(/-.*/, '') }
  return {
    metadata: { name, namespace, labels },
    endpoints: zones.split('').map((zone) => ({ zone })),
  }
}

test.for<[string, string, Slice[], string]>([
  ['loses the endpoints in the zone', 'abac', [], 'bc'],
  ['keeps them if it has no others', 'aa', [], 'aa'],
  ['gets them back once the others are gone', 'a', [slice('db-1', 'bc')], 'a'],
  ['loses them if its other slice leads elsewhere', 'a', [slice('db-2', 'b')], ''],
  ['is not judged by other Services', 'a', [slice('web-1', 'b'), slice('db-2', 'b', 'other')], 'a'],
])('a Service %s', ([, zones, stored, kept]) => {
  const endpoints = keptEndpoints(slice('db-1', zones), stored, 'a')
  expect(endpoints.map(({ zone }) => zone).join('')).toBe(kept)
})
