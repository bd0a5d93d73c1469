import { expect, test } from 'vitest'
import { InconclusiveError, UnmetNeedError } from '../../../base/model/errors.ts'
import { ApiError } from '../../../cluster/kube/client/transient.ts'
import { skipIfForbidden } from './skip-if-refused.ts'

function creationFails(
  status: number | undefined,
  options: object = { skipIfRefused: true },
): void {
  const cause = new ApiError(status, 'says so')
  const error = new InconclusiveError('Pod a was refused', { cause })
  skipIfForbidden(Object.create({ info: { options } }), 'a client pod', error)
}

test('a forbidden call skips a scenario that asks for that', () => {
  expect(() => creationFails(403)).toThrow(UnmetNeedError)
  expect(() => creationFails(403, {})).not.toThrow()
})

test.for([undefined, 401, 409, 429, 500])('the status %s is no reason for a skip', (status) => {
  expect(() => creationFails(status)).not.toThrow()
})
