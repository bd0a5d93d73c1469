import { expect, test } from 'vitest'
import { describeState } from './instances.ts'

test('an instance that did not start says why', () => {
  const State = { Name: 'stopped' } as const
  const Message = 'Client.InternalError: Client error on launch'
  expect(describeState({ State, StateReason: { Message } })).toBe(`stopped (${Message})`)
  expect(describeState({ State })).toBe('stopped')
  expect(describeState(undefined)).toBe('absent')
})
