import { expect, test } from 'vitest'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { notesOnRates, planRates } from './rates.ts'

const running: ScenarioInfo[] = [
  { id: 'shop/outage/a', file: '', title: '', options: { tags: [], typicalSeconds: 600 } },
]

test.for([
  [[4, 10], 'That fits its volumes of 4 GiB.'],
  [[1, 10], 'That may not fit its volumes of 1 GiB. Give them 3 GiB, or lower the rate.'],
  [[], 'Check that its volumes have room for that.'],
] as const)('a plan compares the writes with volumes of %j GiB', ([volumes, text]) => {
  const rates = planRates({ shop: 3000, other: 100 }, running, () => volumes)
  const [traffic, stored, ...others] = notesOnRates(rates, 3, 0.02)
  expect(traffic).toMatch(
    /shop send 3,000 operations a second in all\. .* 3\.\d GiB between zones, or 0\.07 USD/,
  )
  expect(stored).toContain(text)
  expect(others).toEqual([])
})
