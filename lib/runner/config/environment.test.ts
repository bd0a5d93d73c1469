import { expect, test } from 'vitest'
import { ignoredVariables } from './environment.ts'

test('a mistyped variable is named, and those that work are not', () => {
  const names = ['BUDGET_US', 'BUDGET_USD', 'CONFIG', 'LAB', 'LONG', 'MARK', 'RUN_DIR']
  const env = Object.fromEntries(names.map((name) => [`ZONEFALL_${name}`, '1']))
  expect(ignoredVariables(env)).toEqual([
    'ZONEFALL_BUDGET_US has no effect. Did you mean ZONEFALL_BUDGET_USD?',
  ])
})
