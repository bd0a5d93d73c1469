import { beforeEach, expect, test, vi } from 'vitest'
import { planText } from '../../lib/cli/plan.ts'
import { scenarioOptionsSchema } from '../../lib/base/model/scenario.ts'
import { planOf } from '../benches/plan-of.ts'
import { judgeScenarios } from '../../lib/runner/plan/runs-where.ts'

beforeEach(() => {
  vi.stubEnv('ZONEFALL_LAB', 'never-up')
})

const own = (name: string, options: object) => ({
  id: `orders/own/${name}`,
  file: 'scenarios/orders/own.scenario.ts',
  title: name,
  options: scenarioOptionsSchema.parse({ tags: [], ...options }),
})

const textOf = async (...known: ReturnType<typeof own>[]) =>
  planText(await planOf(known, { target: 'lab', filters: ['orders'] }))

test.for([
  [{ zones: 4 }, '4 zones with a usable node (the target has 3)'],
  [{ nodesPerZone: 2 }, '2 nodes in each zone (the smallest has 1)'],
] as const)('a lab that is booted for the run lacks %j', async ([needs, lack]) => {
  const scenarios = [own('large', { needs }), own('fits', { needs: { zones: 3, nodesPerZone: 1 } })]
  expect(await judgeScenarios(scenarios, { target: 'lab' })).toMatchObject([
    { lacks: [lack] },
    { lacks: [] },
  ])
  expect(await textOf(...scenarios)).toContain(`would be skipped: needs ${lack}`)
})

test('a plan names a setup without manifests, and prints no empty needs', async () => {
  const text = await textOf(own('a', { needs: {} }))
  expect(text).toContain('The setup orders has no manifests')
  expect(text).not.toMatch(/needs *$/m)
})

test('a plan says which durations it does not know', async () => {
  expect(await textOf(own('a', {}))).toContain('1 scenario; the duration is unknown.')
  expect(await textOf(own('a', {}), own('b', { typicalSeconds: 60 }))).toMatch(
    /2 scenarios; about \d min on the lab, plus 1 scenario of unknown duration\./,
  )
})
