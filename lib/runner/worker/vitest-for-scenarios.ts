import { expect as vitestExpect } from 'vitest'
import { refusedHabit } from '../../base/model/vitest-habits.ts'

// A user's file gets this module for `vitest`; see `importUserFile`. What would declare a test is
// refused, because no supervisor would undo its changes.
export * from 'vitest'

const refused = (habit: Parameters<typeof refusedHabit>[0], name: string): (() => never) =>
  refusedHabit(habit, `vitest's ${name}()`)

export const test = refused('test', 'test')
export const it = refused('test', 'it')
export const describe = refused('describe', 'describe')
export const suite = refused('describe', 'suite')
export const beforeAll = refused('hook', 'beforeAll')
export const beforeEach = refused('hook', 'beforeEach')
export const afterEach = refused('hook', 'afterEach')
export const afterAll = refused('hook', 'afterAll')
export const aroundEach = refused('aroundEach', 'aroundEach')
export const aroundAll = refused('aroundAll', 'aroundAll')

/** A false soft assertion throws nothing, so its scenario would pass. */
export const expect = new Proxy(vitestExpect, {
  get: (target, key) =>
    key === 'soft' ? refused('soft', 'expect.soft') : Reflect.get(target, key),
})
