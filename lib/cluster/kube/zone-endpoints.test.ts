import type { V1EndpointSlice, V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { missingEndpoints, servicesInZone } from './zone-endpoints.ts'

/** Each letter is a pod in the zone of that name. A capital one is not ready. */
function slice(service: string, pods: string): V1EndpointSlice {
  return {
    addressType: 'IPv4',
    metadata: { labels: { 'kubernetes.io/service-name': service } },
    endpoints: pods.split('').map((letter) => {
      const zone = letter.toLowerCase()
      return {
        addresses: [],
        zone,
        targetRef: { uid: zone },
        conditions: { ready: zone === letter },
      }
    }),
  }
}

test('a Service leads into a zone by its ready endpoints, in all of its slices', () => {
  const slices = [
    slice('all', 'abc'),
    slice('split', 'a'),
    slice('split', 'b'),
    slice('primary', 'a'),
    slice('last', 'aB'),
    slice('shifted', 'bc'),
    slice('unready', 'Ab'),
  ]
  expect(servicesInZone(slices, 'a')).toEqual({
    spread: ['all', 'split'],
    onlyThere: ['primary', 'last'],
  })
})

test('a Ready pod is missing from each Service that selects it and does not lead to it', () => {
  const pod = (status: string): V1Pod => ({
    metadata: { name: 'db-0', uid: 'a', labels: { app: 'db' } },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status }] },
  })
  const services = Object.entries({ back: 'db', shifted: 'db', other: 'web' }).map(
    ([name, app]) => ({
      metadata: { name },
      spec: { selector: { app } },
    }),
  )
  const slices = [slice('back', 'ab'), slice('shifted', 'b'), slice('other', 'b')]
  expect(missingEndpoints(slices, services, [pod('True')])).toEqual(['db-0 in shifted'])
  expect(missingEndpoints(slices, services, [pod('False')])).toEqual([])
})
