import { expect, test } from 'vitest'
import { PreflightError } from '../../base/model/errors.ts'
import { resolveZones } from './zones.ts'

const zones = ['a', 'b', 'c'].map((name) => ({ name, nodes: [] }))

function resolving(given: unknown): () => unknown {
  return () => Reflect.apply(resolveZones, undefined, [given, { zones }])
}

test('takes names and objects, and counts each zone once', () => {
  expect(resolveZones(['c', ...zones, { name: 'b' }], { zones })).toEqual(['c', 'a', 'b'])
})

test.for([
  [[], 'A list of one or more zones is needed. The cluster has a, b, c.'],
  ['a', 'A list of one or more zones'],
  [undefined, 'A list of one or more zones'],
  [['a', 'd'], 'There is no zone d. The cluster has a, b, c.'],
  [[{ name: 'd', nodes: [] }], 'There is no zone d.'],
  [[{ name: 'a', zone: 'b' }], 'A zone must be a name'],
  [[undefined], 'A zone must be a name'],
  [[['a']], 'A zone must be a name'],
] as const)('refuses %j', ([given, message]) => {
  expect(resolving(given)).toThrow(PreflightError)
  expect(resolving(given)).toThrow(message)
})

test("doesn't say that a shared cluster lacks a zone that is only out of scope", () => {
  const scope = { nodeGroups: ['test'], maxBlastRadius: 3 }
  expect(() => resolveZones(['d'], { zones, scope })).toThrow(
    'There is no zone d among the nodes that this run may touch. The run has a, b, c.',
  )
})
