import { expect, test } from 'vitest'
import { estimateRunTime } from './run-time.ts'

const NONE = { startSeconds: 0, deploySeconds: {}, scenarios: {} }

const scenario = (typicalSeconds?: number) => ({
  id: 'db/file/not-measured',
  options: { tags: [], ...(typicalSeconds === undefined ? {} : { typicalSeconds }) },
})

test('what scenarios say is added up, and AWS takes longer', () => {
  expect(estimateRunTime([scenario(100), scenario(50)], NONE)).toEqual({
    typicalSeconds: 150,
    withoutTypicalSeconds: 0,
    onAwsSeconds: 300,
  })
})

test('one that does not say counts on AWS, where credentials and money may run out', () => {
  const time = estimateRunTime([scenario(100), scenario()], NONE)
  expect(time).toMatchObject({ typicalSeconds: 100, withoutTypicalSeconds: 1 })
  expect(time.onAwsSeconds).toBeGreaterThan(2 * 100)
})

test('measured times win, and a deployment counts whenever one is made', () => {
  const measured = {
    startSeconds: 1000,
    deploySeconds: { db: 100 },
    scenarios: { 'db/a': { seconds: 1 }, 'db/b': { seconds: 2, endsDeployment: true } },
  }
  const [a, b] = [
    { ...scenario(50), id: 'db/a' },
    { ...scenario(50), id: 'db/b' },
  ]
  const withEnv = { ...b, options: { tags: [], env: { SYNC: 'batch' } } }
  const runs = [[a, b], [b, a], [a, withEnv], [a, scenario(50)], []]
  expect(runs.map((run) => estimateRunTime(run, measured).typicalSeconds)).toEqual([
    1103, 1203, 1203, 1151, 0,
  ])
})
