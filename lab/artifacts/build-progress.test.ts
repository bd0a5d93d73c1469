import { expect, it } from 'vitest'

import { BuildProgress } from './build-progress.ts'
import type { PackageCount, Recipe, RecipeName } from './recipe.ts'

const MINUTE_MS = 60_000

function recipe(name: RecipeName, dependsOn: readonly RecipeName[] = []): Recipe {
  const build = (): Promise<void> => Promise.resolve()
  return { name, purpose: name, dependsOn, sources: [], parameters: {}, tools: {}, build }
}

/** The description after one artifact has been at work for some minutes. */
function after(minutes: number, artifact: RecipeName, packages?: PackageCount): string {
  const build = new BuildProgress([recipe(artifact)])
  const elapsedMs = minutes * MINUTE_MS
  build.record({ artifact, state: 'building', step: 'compiling', packages, elapsedMs }, elapsedMs)
  return build.describe(elapsedMs)
}

it('counts the missing parts, also those that another process has built', () => {
  const build = new BuildProgress([recipe('a-image'), recipe('b-image'), recipe('logind')])
  build.record({ artifact: 'a-image', state: 'built', step: '', elapsedMs: 0 }, 0)
  build.record({ artifact: 'b-image', state: 'present', step: '', elapsedMs: 0 }, 0)
  build.record({ artifact: 'ami', state: 'present', step: '', elapsedMs: 0 }, 0)
  expect(build.describe(0)).toBe('2 of 3 parts built, less than a minute left')
})

it('adds up the times of parts that wait for an input or for a slot', () => {
  const describe = (...recipes: Recipe[]): string => new BuildProgress(recipes).describe(0)
  expect(describe(recipe('a-image'), recipe('b-image'))).toContain('about 1 min')
  expect(describe(recipe('a-image'), recipe('b-image', ['a-image']))).toContain('about 2 min')
  const six = Array.from({ length: 6 }, (_, index) => recipe(`${index}-image`))
  expect(describe(...six)).toContain('about 3 min')
})

it('names the part that will take longest', () => {
  const build = new BuildProgress([recipe('binaries'), recipe('logind')])
  const packages = { done: 5, total: 90 }
  build.record({ artifact: 'binaries', state: 'building', step: 'a', packages, elapsedMs: 0 }, 0)
  build.record({ artifact: 'logind', state: 'building', step: 'b', elapsedMs: 0 }, 0)
  expect(build.describe(0)).toMatch(/ left; binaries: a, 5 of 90 packages$/)
})

it('follows the pace of the compiler on this machine', () => {
  const half = { done: 50, total: 100 }
  expect(after(1, 'a-image', half)).toContain('about 1 min')
  expect(after(12, 'a-image', half)).toContain('about 10 min')
})

it('promises no quick end of a part that is overdue', () => {
  expect(after(20, 'a-image')).toContain('about 5 min')
})
