import assert from 'node:assert/strict'
import { check, scenario } from '../../../../fixtures/index.ts'

/** Scenarios whose only checks are their own assertions. */

scenario('holds', { title: 'there are three zones' }, async ({ zones }) => {
  assert.equal(zones.length, 3)
})

scenario('refuted', { title: 'there are four zones' }, async ({ zones }) => {
  assert.equal(zones.length, 4)
})

scenario('waits', { title: 'the third try succeeds' }, async ({ zones, expect }) => {
  let tries = 0
  await check('there is a try for each zone', () => expect(zones).toHaveLength((tries += 1)))
})

scenario('value', { title: 'there is no zone' }, async ({ zones, expect }) => {
  expect(zones.map(({ name }) => name)).toEqual([])
})

scenario('nothing', { title: 'nothing is checked' }, async ({ zones, expect }) => {
  expect(zones)
})
