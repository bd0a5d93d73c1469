import { expect, test } from 'vitest'
import { resourceOf } from './resource-of.ts'

test.for([
  ['Pod', 'pods'],
  ['StorageClass', 'storageclasses'],
  ['NetworkPolicy', 'networkpolicies'],
  ['Gateway', 'gateways'],
  ['Endpoints', 'endpoints'],
] as const)('the resource of %s is %s', ([kind, resource]) => {
  expect(resourceOf(kind)).toBe(resource)
})
