import { expect, test } from 'vitest'
import { runTrial } from './run-trial.ts'
import { type Model, modelWorld } from './testing/model-world.ts'

const trial = (model: Model) =>
  runTrial(modelWorld(model, true), {
    zone: 'a',
    others: ['b', 'c'],
    fault: 'zone-outage',
    hasOneWriter: true,
    hasPrimary: true,
    limitMs: 150_000,
    rpoMs: 0,
    holdMs: 0,
  })

test.for<[string, Model, RegExp, RegExp, boolean]>([
  [
    'slow answers',
    { takes: ({ index }) => (index % 4 === 0 ? 1.5 : 0.005) },
    /2\d % of the operations took over a second, and none failed/,
    /is slow/,
    true,
  ],
  ['refusals', { serves: () => false }, /most common error was timeout/, /wrong address/, false],
  ['dead clients', { isDead: () => true }, /reported no operation/, /logs/, true],
])(
  '%s before the fault are reported as what they are',
  async ([, model, message, hint, mayBeLoad]) => {
    await expect(trial(model)).rejects.toMatchObject({
      message: expect.stringMatching(message),
      hint: expect.stringMatching(hint),
      mayBeLoad,
    })
  },
)
