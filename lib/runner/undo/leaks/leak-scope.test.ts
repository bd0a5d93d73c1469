import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { Journal } from '../../run/journal.ts'
import { leakScope, withoutReplacements } from './leak-scope.ts'
import { compareResourceSnapshots } from './leaks.ts'

/** It has an undo of every kind. */
const RECORDED = join(import.meta.dirname, '../../../base/model/testing/journal.ndjson')

test('on a shared cluster, the leak list has every node that an undo names', () => {
  const dir = mkdtempSync(join(tmpdir(), 'zonefall-scope-'))
  try {
    const entries = readFileSync(RECORDED, 'utf8').trim().split('\n')
    const withNodes = entries.filter((entry) => entry.includes('"node":'))
    expect(withNodes.length).toBeGreaterThan(5)
    const missed = withNodes.filter((entry, index) => {
      const path = join(dir, `${index}.ndjson`)
      writeFileSync(path, `${entry}\n`)
      const journal = new Journal(path)
      const { isOurs } = leakScope({
        id: 'r',
        // Never called, because nothing is looked at.
        cluster: Object.create(Cluster.prototype),
        target: {
          kind: 'kubeconfig',
          kubeconfig: '',
          context: '',
          namespace: '',
          zones: [],
          capabilities: [],
          images: [],
          differences: [],
          kubernetesVersion: '',
        },
        before: {},
        journal,
      })
      journal.close()
      const nodes = [...entry.matchAll(/"node":"([^"]+)"/g)].map(([, name = '']) => name)
      return !nodes.every((name) => isOurs('Node', name)) || isOurs('Node', 'another')
    })
    expect(missed).toEqual([])
  } finally {
    rmSync(dir, { recursive: true })
  }
})

const before = {
  Instance: { 'i-1': 'running in a', 'i-2': 'running in b' },
  Node: { 'node-1': 'schedulable in a', 'node-2': 'schedulable in b' },
  Volume: { 'vol-1': 'in-use, attached to i-1' },
  VolumeAttachment: { 'of pv-1 to node-1': 'present' },
}
const replacement = {
  kind: 'await-replacement',
  group: 'g',
  zone: 'a',
  count: 1,
  instance: { id: 'i-1', node: 'node-1' },
} as const

test('a replacement in the same zone stands for what it replaces, also where others name it', () => {
  const after = {
    Instance: { 'i-2': 'running in b', 'i-3': 'running in a' },
    Node: { 'node-2': 'schedulable in b', 'node-3': 'schedulable in a' },
    Volume: { 'vol-1': 'in-use, attached to i-3' },
    VolumeAttachment: { 'of pv-1 to node-3': 'present' },
  }
  expect(
    compareResourceSnapshots(before, withoutReplacements(before, after, [replacement])),
  ).toEqual([])
  expect(compareResourceSnapshots(before, withoutReplacements(before, after, []))).toHaveLength(7)
})

test('a replacement in another zone, or none, is told', () => {
  const elsewhere = {
    Instance: { 'i-2': 'running in b', 'i-3': 'running in b' },
    Node: { 'node-2': 'schedulable in b', 'node-3': 'schedulable in b' },
    Volume: { 'vol-1': 'available' },
  }
  const told = compareResourceSnapshots(
    before,
    withoutReplacements(before, elsewhere, [replacement]),
  )
  expect(told).toEqual(
    expect.arrayContaining([
      'Instance i-1 is gone, but was there before.',
      'Instance i-3 is left (running in b).',
    ]),
  )
  const none = { ...before, Instance: { 'i-2': 'running in b' } }
  expect(
    compareResourceSnapshots(before, withoutReplacements(before, none, [replacement])),
  ).toEqual(['Instance i-1 is gone, but was there before.'])
})

test('one that was not replaced after all is left as it is', () => {
  expect(withoutReplacements(before, before, [replacement])).toEqual(before)
})
