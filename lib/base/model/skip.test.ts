import { expect, test } from 'vitest'
import { scenarioResultSchema } from './scenario.ts'

const stored = {
  id: 'a/b/c',
  file: 'a/b',
  title: 't',
  tags: [],
  evidence: [],
  startedAtMs: 0,
  durationMs: 0,
}
const skipOf = (fields: object) => scenarioResultSchema.parse({ ...stored, ...fields }).skip

test.for([
  ['needs the capability nacl', 'unmet-need'],
  ["Node ip-10-0-1-5 can't be cut off: no iptables", 'ineffective-fault'],
  ["Zone us-east-1a can't be cut off: its pods still answer (a).", 'ineffective-fault'],
  ['A partition of zone us-east-1a could not be proven: …', 'ineffective-fault'],
  ['an earlier trial did not pass; --keep-going tries all', 'earlier-failure'],
  ['no zone is left to try', 'no-turn-left'],
  ['something else', 'other'],
])('the stored reason "%s" is read as %s', ([reason, kind]) => {
  expect(skipOf({ outcome: 'skipped', reason })).toEqual({ kind })
})

test('a stored kind counts, whatever the reason says', () => {
  const skip = { kind: 'earlier-failure' }
  expect(skipOf({ outcome: 'skipped', reason: 'needs luck', skip })).toEqual(skip)
})

test('only a skipped result gets a kind', () => {
  expect(skipOf({ outcome: 'unknown', reason: 'needs a lab' })).toBeUndefined()
})
