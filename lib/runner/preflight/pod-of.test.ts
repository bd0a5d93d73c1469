import { expect, test } from 'vitest'
import { podOf } from './pod-of.ts'

const withTemplate = (apiVersion: string, kind: string) => ({
  apiVersion,
  kind,
  metadata: { name: 'db' },
  spec: { template: { spec: { containers: [] } } },
})

test("an operator's template is no pod yet, because the operator completes it", () => {
  expect(podOf(withTemplate('postgresql.cnpg.io/v1', 'Pooler'))).toBeUndefined()
  expect(podOf(withTemplate('apps/v1', 'Deployment'))).toMatchObject({ kind: 'Pod' })
})
