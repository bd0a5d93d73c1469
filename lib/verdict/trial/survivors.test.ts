import { expect, test } from 'vitest'
import type { Restart } from '../../base/model/zone-trial.ts'
import { displacementCauses, restartCauses } from './survivors.ts'

const crash = (pod: string, container = 'db') => ({ pod, container, count: 1, byProbe: false })

test.for<[string[], Restart[]]>([
  [[], []],
  [['db ended and restarted in p and r.'], [crash('p'), crash('q', 'agent'), crash('r')]],
  [['restarted in p.'], [crash('p'), { ...crash('q'), isAfterHeal: true }]],
  [['ran out of memory in q,'], [crash('p'), { ...crash('q'), isOutOfMemory: true }]],
  [['probe of container db failed in q,'], [crash('p'), { ...crash('q'), byProbe: true }]],
])(
  'the cause names the pods with the same restart, and prefers a probe: %j',
  ([texts, restarts]) => {
    expect(restartCauses('a', restarts).map(({ reason }) => reason)).toEqual(
      texts.map((text) => expect.stringContaining(text)),
    )
  },
)

test('a pod that was only replaced is no cause', () => {
  const causes = displacementCauses('a', [
    { pod: 'p', isReplaced: true },
    { pod: 'q', isReplaced: true, by: 'eviction' },
    { pod: 'r', isReplaced: false },
  ])
  expect(causes.map(({ reason }) => reason)).toEqual([
    expect.stringContaining('q was evicted'),
    expect.stringContaining('r was deleted'),
  ])
})
