import { expect, test, vi } from 'vitest'
import { readRecording, type Recording } from './recording.ts'
import { replay } from './replay.ts'

vi.setConfig({ testTimeout: 120_000 })

/** The run that survived. In its long outage a Sentinel gets a new id, and the other two count four. */
async function withGhost(): Promise<Recording> {
  const recording = await readRecording('valkey-wait')
  const { pods } = recording.answered.zoneLoss![0]!.rows!.find(({ isLong }) => isLong)!
  const { answers } = recording.trials['valkey/each-zone/outage-2']!.moments.after
  for (const [question, answer] of Object.entries(answers)) {
    if (question.endsWith(':26379') && !question.includes(pods[0]!))
      Object.assign(Object(answer).value.details.sentinel, { sentinels: 4, needed: 3 })
  }
  return recording
}

const UNKNOWN = {
  survives: null,
  text: expect.stringMatching(
    /^[^.]*\. Outage of us-east-1b: The trial raised the risk majority-in/,
  ),
  risks: expect.arrayContaining([
    expect.objectContaining({ fix: expect.stringContaining('SENTINEL RESET') }),
  ]),
}

test('a medium risk that the long outage leaves makes the answer unknown', async () => {
  expect((await replay(await withGhost())).zoneLoss).toMatchObject([
    { ...UNKNOWN, rows: { length: 4 } },
  ])
})

test('a running database gets no further fault then, also with --keep-going', async () => {
  const recording = await withGhost()
  const { workload, access } = recording.trials['valkey/each-zone/outage-2']!
  const pods = { namespace: workload.namespace, selector: 'app=valkey' }
  const valkey = { name: 'shop/valkey', database: 'valkey', pods, workload, access }
  Object.assign(recording.runFile.options, {
    keepGoing: true,
    existing: { valkey: { ...valkey, companions: [], services: [] } },
  })

  const { zoneLoss, results } = await replay(recording)

  expect(zoneLoss).toMatchObject([{ ...UNKNOWN, rows: { length: 3 } }])
  expect(results.at(-1)?.reason).toContain('The run stops, because the outage of us-east-1b left')
})
