import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'
import { loadManifests } from '../../../cluster/manifests/manifests.ts'
import { findWorkload } from '../../../cluster/manifests/workload/workload.ts'
import { scaleTo, sizesOf, stepsTo } from './scale.ts'

const workloadIn = async (path: string) =>
  findWorkload(await loadManifests(join(INSTALL_ROOT, path)), 9042)
const one = await workloadIn('manifests/cassandra')
const racks = await workloadIn('lib/databases/cassandra/testing/cassandra-racks.yaml')

test('one StatefulSet grows at once, several by a pod at a time; all shrink at once', () => {
  expect(stepsTo(one, 1, 3)).toEqual([3])
  expect(stepsTo(racks, 1, 3)).toEqual([2, 3])
  expect(stepsTo(racks, 4, 3)).toEqual([3])
  expect(stepsTo(racks, 3, 3)).toEqual([3])
})

test('each StatefulSet gets its share', () => {
  const sizes = (count: number) => sizesOf(racks, count).map(({ replicas }) => replicas)
  expect([0, 1, 3, 4, 6].map(sizes)).toEqual([
    [0, 0, 0],
    [1, 0, 0],
    [1, 1, 1],
    [2, 1, 1],
    [2, 2, 2],
  ])
  expect(sizesOf(one, 4)).toMatchObject([{ replicas: 4 }])
})

test.for([
  [{}, ['resize', 'wait', 'resize', 'wait']],
  [{ wait: false }, ['resize', 'resize']],
] as const)('scaling with %j', async ([options, expected]) => {
  const steps: string[] = []
  const awaitReady = () => steps.push('wait')
  const deployment = { workload: racks, expected: 3, requireOwned: () => {}, awaitReady }
  await scaleTo(Object(deployment), 5, async () => steps.push('resize'), options)
  expect([steps, deployment.expected]).toEqual([expected, 5])
})
