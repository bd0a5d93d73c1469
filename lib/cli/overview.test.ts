import { expect, test } from 'vitest'
import { overview } from './overview.ts'
import { makeProgram } from './program.ts'

test('the fast --help lists the commands that exist', () => {
  expect(overview().helpInformation()).toBe(makeProgram().helpInformation())
})
