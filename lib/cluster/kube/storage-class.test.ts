import { expect, test } from 'vitest'
import { defaultClassOf, storageClassOf } from './storage-class.ts'

const OLD = 'volume.beta.kubernetes.io/storage-class'

test.each([
  ['by its field', { spec: { storageClassName: 'fast' } }, 'fast'],
  ['by the old annotation', { metadata: { annotations: { [OLD]: 'old' } }, spec: {} }, 'old'],
  [
    'by both: the annotation counts',
    { metadata: { annotations: { [OLD]: 'old' } }, spec: { storageClassName: 'fast' } },
    'old',
  ],
  ['none at all, by the empty name', { spec: { storageClassName: '' } }, ''],
  ['the default, by no name', { spec: {} }, undefined],
  ['the default, by null', { spec: { storageClassName: null } }, undefined],
])('names a class %s', (_, claim, expected) => {
  expect(storageClassOf(claim)).toBe(expected)
})

function marked(name: string, made?: string, mark = 'storageclass.kubernetes.io/is-default-class') {
  return {
    metadata: {
      name,
      annotations: { [mark]: 'true' },
      ...(made === undefined ? {} : { creationTimestamp: new Date(made) }),
    },
  }
}

test('takes the newest default, the first by name of one second, and a new one before all', () => {
  const plain = { metadata: { name: 'a', creationTimestamp: new Date('2026-03-01') } }
  const gp2 = marked('gp2', '2024-01-01')
  const older = marked('older', '2023-01-01', 'storageclass.beta.kubernetes.io/is-default-class')
  const gp3 = marked('gp3', '2025-01-01')
  const also = marked('also', '2025-01-01')
  expect(defaultClassOf([plain, older])).toBe(older)
  expect(defaultClassOf([plain, gp2, gp3, older])).toBe(gp3)
  expect(defaultClassOf([gp3, also])).toBe(also)
  expect(defaultClassOf([gp3, marked('new'), also])?.metadata.name).toBe('new')
  expect(defaultClassOf([plain])).toBeUndefined()
  expect(defaultClassOf([])).toBeUndefined()
})
