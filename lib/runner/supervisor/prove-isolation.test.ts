import { expect, test } from 'vitest'
import { PROBE_PODS } from './prove-isolation.ts'

test("AWS's policy agent can tell the two pods apart", () => {
  const identifier = (name: string) => name.slice(0, name.lastIndexOf('-'))
  expect(identifier(PROBE_PODS.free)).not.toBe(identifier(PROBE_PODS.held))
})
