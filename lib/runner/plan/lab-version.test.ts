import { expect, test } from 'vitest'
import { AMD64, ARM64 } from '../../base/model/architectures.ts'
import { labVersionNote, refuseLackingVersion } from './lab-version.ts'

test('a version that the architecture lacks is refused', () => {
  expect(() => refuseLackingVersion('1.34', ARM64)).toThrow('no Kubernetes 1.34 for arm64')
  expect(() => refuseLackingVersion('1.36', ARM64)).not.toThrow()
  expect(() => refuseLackingVersion('1.34', AMD64)).not.toThrow()
})

test.for([
  [{ kubernetes: '1.32', anyKubernetes: true }, AMD64, 'Kubernetes 1.32.'],
  [{ anyKubernetes: true }, AMD64, 'Kubernetes 1.34, or 1.36 if'],
  [{ anyKubernetes: true }, ARM64, 'Kubernetes 1.36.'],
  [{}, AMD64, 'Kubernetes 1.36.'],
] as const)('%o gets its version', ([wanted, architecture, words]) => {
  expect(labVersionNote(wanted, architecture)).toContain(words)
})
