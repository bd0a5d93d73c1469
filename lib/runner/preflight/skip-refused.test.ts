import { expect, test } from 'vitest'
import type { FaultName } from '../../base/model/scenario.ts'
import { inspectAndSkip } from './skip-refused.ts'
import { targetLike } from './testing/target-like.ts'

const required = (...faults: FaultName[]) => ({ options: { tags: [], faults } })
const skippable = (...faults: FaultName[]) => ({
  options: { tags: [], faults, skipIfRefused: true as const },
})
const SMOKE = [required('cordon-zone'), skippable('detach-volume'), skippable('terminate-instance')]

/** Inspects a cluster that refuses these faults. */
async function inspect(running: ReturnType<typeof required>[], refused: FaultName[]) {
  const { description, refusals } = await inspectAndSkip(running, async (impossible) => ({
    description: targetLike({ impossible }),
    notes: [],
    refusals: refused
      .filter((fault) => !impossible[fault])
      .map((fault) => ({ check: 'faults', text: `The owner forbids ${fault}.`, todo: '' })),
  }))
  return { skipped: description.impossible, refused: refusals.map(({ text }) => text) }
}

test('only the refused fault is skipped, with its own reason', async () => {
  expect(await inspect(SMOKE, [])).toEqual({ skipped: {}, refused: [] })
  for (const fault of ['detach-volume', 'terminate-instance'] as const) {
    expect(await inspect(SMOKE, [fault])).toEqual({
      skipped: { [fault]: `the owner forbids ${fault}` },
      refused: [],
    })
  }
})

test('a run that is refused anyway names only what stands in its way', async () => {
  expect(await inspect(SMOKE, ['terminate-instance', 'cordon-zone'])).toEqual({
    skipped: {},
    refused: ['The owner forbids cordon-zone.'],
  })
})

test.for([
  ['another scenario requires it', [...SMOKE, required('terminate-instance')]],
  ['nothing else is chosen', [skippable('terminate-instance')]],
] as const)('a fault is not skipped if %s', async ([, running]) => {
  expect((await inspect([...running], ['terminate-instance'])).refused).toHaveLength(1)
})
