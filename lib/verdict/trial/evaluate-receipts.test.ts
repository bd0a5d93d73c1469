import { expect, test } from 'vitest'
import { missedInTrial } from './evaluate-data.ts'
import { factsOf, type Given, judge } from './testing/small-trial.ts'

/** Nobody learns of zone a's writes from second 8 until the heal. */
const knows: Given['knows'] = (write, read) => write.zone !== 'a' || write.at < 8 || read.at > 100
const stops: NonNullable<Given['change']> = ({ zone, at }) =>
  zone === 'a' && at >= 10 && at < 100 && { outcome: 'fail' }

test.for<[string, Given, boolean | null, string[]]>([
  ['the dark zone could not report its last ones', { change: stops }, true, []],
  [
    'one of those is lost',
    { change: stops, shows: ({ zone, at }) => zone !== 'a' || at !== 8 },
    false,
    ['lost-writes'],
  ],
  [
    'some return only with the zone',
    { change: stops, shows: (write, { at }) => write.at !== 4 || at > 100 },
    false,
    ['lost-writes'],
  ],
  ['a zone that is cut off goes on writing', {}, null, ['unread-writes']],
  [
    'only its background load goes on, which nobody looks for until the end',
    { change: (one) => stops(one) && { background: true } },
    true,
    [],
  ],
  [
    'all that such a zone wrote is known to be lost, within the goal',
    { shows: ({ zone, at }) => zone !== 'a' || at < 8 || at >= 100, plan: { rpoMs: 100_000 } },
    true,
    [],
  ],
  ['the last reads lack one', { knows: ({ at }) => at !== 150 }, null, ['unread-writes']],
  [
    'a replica stands still',
    { change: stops, shows: (write, read) => read.what !== 'replica' || write.at < 10 },
    false,
    ['over-limit'],
  ],
])('a trial with receipts, if %s', ([, given, survived, problemKinds]) => {
  expect(judge({ knows, ...given })).toMatchObject({ survived, problemKinds })
})

test('a trial names its first lost receipts', () => {
  const { problems } = judge({ knows, shows: ({ at }) => at !== 4 && at !== 6 })
  expect(problems[0]).toMatch(/^6 of .* The receipts begin with "a4", "b4", and "c4"\.$/)
})

test('a trial quotes no receipt that is too long for a sentence', () => {
  const change: Given['change'] = ({ at }) => at === 4 && { receipt: `"${'x'.repeat(200)}"` }
  const { problems } = judge({ knows, change, shows: ({ at }) => at !== 4 })
  expect(problems[0]).toMatch(/^3 of \d+ acknowledged writes were lost\.$/)
})

test('the list of lost receipts has those that return only with the zone, and those lost later', () => {
  const shows: Given['shows'] = ({ zone, at }, read) =>
    zone !== 'b' || (at !== 150 && (at !== 4 || read.at > 100))
  const missed = missedInTrial(factsOf({ knows, change: stops, shows }))
  expect(missed).toMatchObject([
    { write: { receipt: '"b4"' }, isLost: true },
    { write: { receipt: '"b150"' }, isLost: true },
  ])
})

test('a trial with an altered row is unknown', () => {
  const differences = [{ field: 'holder', given: '"Ada "', stored: '"Ada"' }]
  const otherRows = [{ value: 'b4', row: '', differences, isAltered: true as const }]
  const change: Given['change'] = (one) => (one.at === 202 ? { otherRows } : stops(one))
  expect(judge({ knows, change })).toMatchObject({
    survived: null,
    problemKinds: ['altered-writes'],
    problems: [expect.stringContaining('holder is "Ada", not "Ada "')],
  })
})

test('a trial tells why its last reads failed, without the errors of the outage', () => {
  const change: Given['change'] = (one) =>
    one.at === 202
      ? { outcome: 'info', error: 'no such order' }
      : stops(one) && { outcome: 'fail', error: 'refused' }
  expect(judge({ knows, change }).problems).toEqual([
    "Not all writes could be looked for after the heal. The clients' most common errors: 3 × no such order.",
  ])
})
