import { expect, test } from 'vitest'
import { PreflightError } from '../../../base/model/errors.ts'
import { PodAccess } from './pod-access.ts'

/** It has no context, so a call that got past the checks of its input would end with a TypeError. */
const pod: PodAccess = Reflect.construct(PodAccess, [undefined, { pod: 'db-0' }, 'db'])

test.for<['exec' | 'logs', unknown[], string]>([
  ['exec', ['ls -l'], 'needs a list of strings'],
  ['exec', [[]], 'needs a list of strings'],
  ['exec', [['sleep', 5]], 'needs a list of strings'],
  ['exec', [['ls'], { contaner: 'db' }], 'has no option contaner. Did you mean container?'],
  ['exec', [['ls'], { timeoutSeconds: -1 }], 'timeoutSeconds must be'],
  ['logs', [{ tailLines: 0 }], 'tailLines'],
  ['logs', ['sentinel'], 'The options of logs() are wrong.'],
])('%s with %j is refused', async ([method, args, message]) => {
  const result: unknown = Reflect.apply(pod[method], pod, args)
  await expect(result).rejects.toThrow(PreflightError)
  await expect(result).rejects.toThrow(message)
})
