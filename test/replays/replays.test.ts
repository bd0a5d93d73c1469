import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import type { OperationRecord } from '../../lib/base/model/operation.ts'
import type { RunSummary } from '../../lib/base/model/summary.ts'
import { ANSWERS } from '../verdicts/answers.ts'
import { readRecording, type RecordedTrial, type Recording } from './recording.ts'
import { replay } from './replay.ts'

vi.setConfig({ testTimeout: 120_000 })

const recorded = readdirSync(join(import.meta.dirname, 'recordings')).map((file) =>
  basename(file, '.json.gz'),
)
const answers: typeof ANSWERS = {
  ...ANSWERS,
  // This run of patroni-with-goal had no pinned writer, so its partition did not measure the loss.
  'patroni-unpinned': { survives: null },
  'cassandra-at-a-rate': { survives: true },
}
const cases = Object.entries(answers).filter(([folder]) => recorded.includes(basename(folder)))

test('each case that the known verdicts leave to a replay has a recording', () => {
  const left = Object.keys(ANSWERS).filter((folder) => ANSWERS[folder]?.isReplayed)
  expect(cases.map(([folder]) => folder)).toEqual(expect.arrayContaining(left))
})

/** What must not depend on the share of the history that a recording has. */
function gist({ exitCode, zoneLoss = [] }: Recording['answered']) {
  return zoneLoss.map(({ survives, headline, rows = [], addresses }) => ({
    exitCode,
    survives,
    headline,
    addresses,
    rows: rows.map(({ zone, fault, pods, primary, survived, causes, loss, isLong, restarts }) => ({
      zone,
      fault,
      pods,
      primary,
      survived,
      isLong,
      restarts,
      causes: causes.map(({ id }) => id).toSorted(),
      hasLoss: Boolean(loss?.lost),
    })),
  }))
}

test('the recordings have all three answers', () => {
  expect(cases).toHaveLength(recorded.length)
  expect(new Set(cases.map(([, { survives }]) => survives))).toEqual(new Set([true, false, null]))
})

test.for(cases)('%s gets the answer of its real run', async ([folder, { survives, cause }]) => {
  const recording = await readRecording(basename(folder))
  const summary = await replay(recording)

  expect(gist(summary)).toEqual(gist(recording.answered))
  expect(summary.zoneLoss?.[0]?.survives).toBe(survives)
  expect(summary.zoneLoss?.[0]?.rows?.at(-1)?.causes[0]?.id).toBe(cause)
})

/** Replays a recording in which its first trial, a partition, was changed. */
async function edited(name: string, edit: (trial: RecordedTrial, all: Recording) => void) {
  const recording = await readRecording(name)
  const { selected } = recording.runFile
  edit(recording.trials[selected[0]!.id]!, recording)
  const summary = await replay(recording)
  return { ...summary.zoneLoss![0]!, exitCode: summary.exitCode, first: summary.results[0]! }
}

const isWrite = ({ kind, outcome }: OperationRecord) => kind === 'insert' && outcome === 'ok'
const lastReads = ({ records, calls }: RecordedTrial) =>
  records.filter(({ kind, dueNs }) => kind === 'read-set' && dueNs > calls.stop[0]![0])
const doubtsIn = ({ evidence }: RunSummary['results'][number]) =>
  evidence
    .filter(({ verdict }) => verdict === 'unknown')
    .map(({ summary }) => summary)
    .join(' ')

describe('a run that survived does not, or is unknown', () => {
  test.for<[string, boolean | null, (trial: RecordedTrial) => void]>([
    [
      '1 of 347 acknowledged writes was lost',
      false,
      (trial) => {
        const { value } = trial.records.findLast(isWrite)!
        for (const read of lastReads(trial))
          read.found = read.found?.filter((one) => one.value !== value) ?? []
      },
    ],
    [
      'showed up twice',
      false,
      (trial) => {
        const read = lastReads(trial)[0]!
        read.found = [...read.found!, read.found![0]!]
      },
    ],
    [
      'although they had been refused',
      false,
      (trial) => {
        trial.records.find(isWrite)!.outcome = 'fail'
      },
    ],
    [
      'Two servers took writes at the same time',
      false,
      ({ records }) => {
        const { coordinator: old } = records.find(isWrite)!
        for (const write of records
          .filter((one) => isWrite(one) && one.zone === 'us-east-1a')
          .slice(0, -20))
          write.coordinator = old!
      },
    ],
    [
      'Our client in us-east-1c did not come back',
      null,
      (trial) => {
        trial.clientsAtEnd = { clockUncertaintyNs: 0, lostZones: ['us-east-1c'] }
      },
    ],
    [
      '2 of 900 acknowledged writes of earlier trials were lost',
      false,
      (trial) => {
        trial.earlierWrites = { count: 900, lost: 2, unread: 0 }
      },
    ],
    [
      '30 of 900 acknowledged writes of earlier trials could not be looked for',
      null,
      (trial) => {
        trial.earlierWrites = { count: 900, lost: 0, unread: 30 }
      },
    ],
    [
      'The clock of a client is not known',
      null,
      (trial) => {
        trial.clientsAtEnd = { clockUncertaintyNs: Infinity, lostZones: [] }
      },
    ],
  ])('%s', async ([why, survives, edit]) => {
    expect(await edited('valkey-wait', edit)).toMatchObject({
      survives,
      exitCode: survives === null ? 2 : 1,
      text: expect.stringContaining(why),
    })
  })
})

test('a heal that breaks makes a good trial unknown, and does not hide a failure', async () => {
  const breakHeal = ({ calls }: RecordedTrial) => void calls.stop.pop()
  const [good, bad] = [await edited('valkey-wait', breakHeal), await edited('valkey', breakHeal)]

  expect(good).toMatchObject({
    survives: null,
    text: expect.stringContaining('no further call of stop'),
  })
  // The replay throws from outside of lib/, as a user's callback would.
  expect(good.first).toMatchObject({ outcome: 'unknown', errorClass: 'ScenarioError' })
  expect(bad).toMatchObject({
    survives: false,
    exitCode: 1,
    first: { errorClass: 'DataLossError' },
  })
})

test('an asynchronous primary that loses nothing in a partition has only been lucky', async () => {
  const answer = await edited('valkey-wait', (_, { runFile, trials }) => {
    runFile.options.access = {}
    for (const trial of Object.values(trials)) Object.assign(trial, { access: {} })
  })

  expect(answer).toMatchObject({
    survives: null,
    exitCode: 2,
    text: expect.stringContaining('No trial cleared the risk async-commits'),
  })
})

test('a failure names its cause, its fix and what the answer assumes', async () => {
  const { first, conditions } = await edited('valkey', () => undefined)

  expect(first.hint).toContain('WAIT 1')
  expect(conditions).toEqual(
    expect.arrayContaining([
      expect.stringContaining('without WAIT'),
      expect.stringContaining('--timers short'),
    ]),
  )
})

test('a pod that did not rejoin is an uncleared risk, although the later trials pass', async () => {
  const {
    survives,
    text,
    risks = [],
  } = await edited('valkey-wait', (trial) => {
    trial.notRejoined = 'valkey-0 is not Ready.'
  })

  expect([survives, text]).toEqual([null, expect.stringContaining('valkey-0 is not Ready.')])
  expect(risks.map(({ id }) => id)).toEqual(['does-not-rejoin', 'wait-is-no-guarantee'])
})

describe('every zone must have had an outage', () => {
  test('also one whose nodes the run may not touch, if it has a pod', async () => {
    const answer = await edited('valkey-wait', (_, { runFile }) => {
      const zones = runFile.target.zones.map((zone) =>
        zone.name === 'us-east-1c' ? { ...zone, nodes: [] } : zone,
      )
      Object.assign(runFile.target, { zones })
      Object.assign(runFile, { selected: runFile.selected.slice(0, 2) })
      runFile.options.quick = true
    })

    expect(answer).toMatchObject({
      survives: null,
      text: expect.stringContaining('us-east-1c had no outage'),
    })
  })

  test('also one without a pod, if the run may use its nodes', async () => {
    const answer = await edited('valkey', (_, { runFile }) => {
      const zones = [
        ...runFile.target.zones,
        { ...runFile.target.zones[0]!, name: 'us-east-1d' },
        { name: 'us-east-1e', nodes: [] },
      ]
      Object.assign(runFile.target, { zones })
    })

    expect(answer.notTried?.[0]).toContain('us-east-1d had no outage')
  })
})

describe('Patroni behind PgBouncer', () => {
  test('loses writes, unless a goal allows that', async () => {
    const answer = await edited('patroni-unpinned', (_, { runFile }) => {
      delete runFile.options.goals
    })

    expect(answer).toMatchObject({ survives: false, rows: [{ causes: [{ id: 'async-commits' }] }] })
  })

  test('that patronictl has made synchronous no longer has the risk of its bootstrap file', async () => {
    const { risks = [] } = await edited('patroni-unpinned', (_, { trials }) => {
      for (const { answers } of Object.values(trials).flatMap((one) =>
        Object.values(one.moments),
      )) {
        answers['patroni /config'] = {
          value: { synchronous_mode: true, synchronous_mode_strict: true },
        }
        for (const question of Object.keys(answers).filter((one) => one.includes('AS standbys')))
          answers[question] = { value: [{ standbys: 'ANY 1 (*)', level: 'on' }] }
      }
    })

    expect(risks.map(({ id }) => id)).toContain('no-disruption-budget')
    expect(risks.map(({ id }) => id)).not.toContain('async-commits')
  })

  test('an old primary that answers last reads loses no more writes', async () => {
    const { rows } = await edited('patroni-unpinned', () => undefined)
    const stale = await edited('patroni-unpinned', (trial) => {
      const { coordinator: old } = trial.records.find(isWrite)!
      const ofOld = new Set(
        trial.records
          .filter((one) => isWrite(one) && one.coordinator === old)
          .map(({ value }) => value),
      )
      for (const read of lastReads(trial).filter(({ zone }) => zone !== 'us-east-1a')) {
        Object.assign(read, {
          coordinator: old,
          found: read.found?.filter(({ value }) => ofOld.has(value)),
        })
      }
      trial.calls.readAgain = Array.from({ length: 6 }, () => [Infinity, trial.calls.stop[0]![1]])
    })

    expect(stale.rows?.[0]).toMatchObject({ loss: rows?.[0]?.loss, staleReads: expect.any(Number) })
    expect(doubtsIn(stale.first)).toContain('An old primary still answered reads')
  })

  test.for([true, false])('two primaries at the end are a doubt: %s', async (areTwo) => {
    const { first } = await edited('patroni-unpinned', (trial) => {
      const { answers } = trial.moments.after
      const asked = Object.keys(answers).find((one) => /patroni-0.*pg_is_in_recovery/.test(one))!
      answers[asked] = { value: [{ standby: !areTwo, lsn: '0/1' }] }
      trial.notRejoined = 'patroni-0 does not follow.'
    })

    expect(doubtsIn(first).includes('patroni-0 and patroni-1 were each still a primary')).toBe(
      areTwo,
    )
  })

  test('clients whose schema is on none of the servers prove nothing', async () => {
    const { first } = await edited('patroni-unpinned', ({ moments: { after } }) => {
      const asked = Object.keys(after.answers).find((question) => question.includes('schemata'))!
      for (const pod of ['patroni-0', 'patroni-1', 'patroni-2']) {
        after.answers[asked.replace(/patroni-\d/, pod)] = { value: [] }
      }
    })

    expect(doubtsIn(first)).toContain('they wrote to another database')
  })
})
