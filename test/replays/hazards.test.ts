import { expect, test, vi } from 'vitest'
import { risksOfLosses } from '../../lib/runner/preflight/judges/losses.ts'
import { readRecording, type Recording } from './recording.ts'
import { replay } from './replay.ts'
import { INSPECT, PATRONI } from './tap-servers.ts'

vi.setConfig({ testTimeout: 120_000 })

const UNLOGGED = { id: 'unlogged-tables', text: 'A crash empties carts.', fix: 'Log it.' }

/** The run that survived, with an unlogged table and without pg_rewind. */
async function withHazards(): Promise<Recording> {
  const recording = await readRecording('patroni-with-goal')
  for (const { moments } of Object.values(recording.trials)) {
    for (const { answers } of Object.values(moments)) {
      answers[`${INSPECT} patroni-0:5432`] = { value: { losses: [UNLOGGED] } }
      delete Object(answers[PATRONI.question]).value?.postgresql.use_pg_rewind
    }
  }
  return recording
}

test("good trials don't clear what a fault destroys besides the test's data", async () => {
  const [answer] = (await replay(await withHazards())).zoneLoss ?? []

  expect(answer).toMatchObject({ survives: null, text: expect.stringContaining(UNLOGGED.text) })
  expect(answer?.risks?.map(({ id, severity }) => `${severity} ${id}`)).toEqual(
    expect.arrayContaining(['high unlogged-tables', 'high no-rewind', 'low slot-fills-disk']),
  )
})

test('the settings accept a hazard, and so does the consent', async () => {
  const recording = await withHazards()
  Object.assign(recording.runFile.options, { accept: ['unlogged-tables', 'no-rewind'] })
  const risks = risksOfLosses([{ ...UNLOGGED, id: 'logical-slots' }], ['logical-slots'])
  const trial = Object.values(recording.trials).find(({ switchover }) => switchover)!
  Object.assign(trial.switchover!, { risks })

  expect((await replay(recording)).zoneLoss).toMatchObject([
    { survives: true, accepted: ['unlogged-tables', 'no-rewind', 'logical-slots'] },
  ])
})
