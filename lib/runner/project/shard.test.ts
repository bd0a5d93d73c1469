import { expect, test } from 'vitest'
import { estimateRunTime } from '../../base/model/run-time.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { collectScenarios } from './collect.ts'
import { selectScenarios } from './select.ts'
import { selectShard } from './shard.ts'

const nightly = selectScenarios(await collectScenarios(), {
  filters: [],
  tier: 'nightly',
  tags: [],
})
const filesOf = (infos: readonly ScenarioInfo[]): string[] => [
  ...new Set(infos.map(({ file }) => file)),
]
const split = (count: number): ScenarioInfo[][] =>
  Array.from({ length: count }, (_, at) => selectShard(nightly, { index: at + 1, count }))

test('any number of shards has each scenario and each file once, and no shard is empty', () => {
  const files = filesOf(nightly)
  for (let count = 1; count <= files.length; count += 1) {
    const shards = split(count)
    expect(shards.flat()).toEqual(nightly)
    expect(shards.flatMap(filesOf)).toEqual(files)
    expect(shards).not.toContainEqual([])
  }
  expect(() => split(files.length + 1)).toThrow('more shards than scenario files')
})

test('three shards take about as long', () => {
  const seconds = split(3).map((shard) => estimateRunTime(shard).onAwsSeconds)
  expect(Math.max(...seconds) / Math.min(...seconds)).toBeLessThan(1.5)
})
