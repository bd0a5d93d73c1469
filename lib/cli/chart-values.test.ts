import { join } from 'node:path'
import { expect, test } from 'vitest'
import { UNNAMED } from '../runner/project/manifests.ts'
import { INSTALL_ROOT } from '../base/std/installation.ts'
import { type Databases, withUnnamedChart } from './chart-values.ts'

const chart = join(INSTALL_ROOT, 'examples/charts/payments')
const prod = { manifests: `${chart}/`, values: ['prod.yaml'] }
const valuesOf = (databases: Databases, filters: string[] = [], path = chart) =>
  withUnnamedChart(databases, { [UNNAMED]: [path] }, filters)[UNNAMED]?.values

test('a chart without a name gets the values of its database', () => {
  expect(valuesOf({ prod })).toEqual(['prod.yaml'])
  expect(valuesOf({ prod: { ...prod, manifests: 'other' } })).toBeUndefined()
  expect(valuesOf({ prod: { ...prod, manifests: 'other' } }, ['prod/each-zone'])).toEqual([
    'prod.yaml',
  ])
  expect(valuesOf({ prod }, ['prod'], join(INSTALL_ROOT, 'manifests/mysql'))).toBeUndefined()
})

test('a filter must choose between databases that share the chart', () => {
  const databases = { prod, staging: { manifests: chart } }
  expect(() => valuesOf(databases)).toThrow('different values: prod, staging')
  expect(valuesOf(databases, ['prod'])).toEqual(['prod.yaml'])
  expect(valuesOf(databases, ['staging'])).toBeUndefined()
})
