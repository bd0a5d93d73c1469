import { expect, test } from 'vitest'
import type { CopyFacts } from '../../base/model/copy.ts'
import type { ZoneLossAnswer } from '../../base/model/summary.ts'
import { answerAboutCopy, nameOfCopy } from './copy-answer.ts'

const COPY: CopyFacts = {
  database: 'shop/db',
  context: 'prod',
  differences: ['Differs.'],
  assumes: [],
  doubts: [],
}
const PASSED: ZoneLossAnswer = {
  survives: true,
  headline: 'Head.',
  text: 'Head. Why.',
  conditions: ['Own.'],
}
const ASSUMES =
  "This assumes that the original's servers are in the same state as newly started ones"
const answer = (
  given: Partial<ZoneLossAnswer>,
  copy: Partial<CopyFacts> = {},
  assumes: string[] = [],
) =>
  answerAboutCopy({ ...PASSED, ...given }, 'copy', { ...COPY, ...copy }, [
    { zoneTest: { assumes } },
    { zoneTest: { assumes } },
  ])

test('the answer says that it is about a copy, and what that lacks', () => {
  expect([COPY, undefined].map((one) => nameOfCopy('etcd', one))).toEqual([
    'copy of the etcd shop/db',
    'etcd',
  ])
  expect(answer({})).toEqual({
    survives: true,
    headline: `Head. ${ASSUMES}.`,
    text: `Head. ${ASSUMES}. Why.`,
    conditions: [expect.stringContaining('schema'), 'Differs.', 'Own.'],
  })
  expect(answerAboutCopy(PASSED, 'etcd', undefined)).toBe(PASSED)
})

test('a doubt takes back a pass, but no failure', () => {
  const copy = { doubts: ['Doubt.'] }
  expect(answer({}, copy)).toMatchObject({
    survives: null,
    text: expect.stringContaining('Doubt.'),
  })
  expect(answer({ survives: null, onlyZone: 'a' }, copy)).not.toHaveProperty('onlyZone')
  expect(answer({ survives: false }, copy).survives).toBe(false)
})

test('servers that nothing joins prove nothing about the original', () => {
  const failedBy = (id: string) =>
    answer({ survives: false, causes: [{ id, reason: '', fix: '' }] }).survives
  expect(['no-replication', 'single-pod'].map(failedBy)).toEqual([null, false])
})

test('the headline of a result names each assumption once', () => {
  const headline = `Head. ${ASSUMES}, and that x, and that y.`
  for (const result of [
    {},
    { survives: false },
    { survives: null, onlyZone: 'a' },
    { survives: null },
  ]) {
    expect(answer(result, { assumes: ['x'] }, ['y'])).toMatchObject({
      headline,
      text: `${headline} Why.`,
    })
  }
  expect(answer({}, { doubts: ['Doubt.'] }).headline).toContain(ASSUMES)
  expect(
    answerAboutCopy({ survives: true, text: 'Why.' }, 'copy', { ...COPY, assumes: ['x'] }).text,
  ).toBe(`Why. ${ASSUMES}, and that x.`)
})
