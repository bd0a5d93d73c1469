import { expect, test } from 'vitest'
import { otherVersionNote } from './kubernetes-version.ts'

test.for([
  ['v1.36.1-eks-1a2b', undefined, undefined],
  ['v1.33.5-eks-1a2b', '1.33', undefined],
  ['v1.33.5-eks-1a2b', undefined, 'Add --kubernetes 1.33.'],
  ['v1.29.0', undefined, 'Add --kubernetes 1.31.'],
  ['v1.35.0', '1.34', 'Add --kubernetes 1.36.'],
  ['v1.37.0', undefined, '--kubernetes offers no nearer version.'],
] as const)('a copy from %s on the lab %s gets the advice %s', ([original, lab, advice]) => {
  expect(otherVersionNote(original, lab)?.split('. ')[1]).toBe(advice)
})
