import { expect, test } from 'vitest'
import { ended } from '../../../test/benches/zone-trials.ts'
import { FREEZE_EVIDENCE } from '../../base/model/freeze.ts'
import { decideExit, type Ending } from './exit-code.ts'

const passed = ended('a', 'pass')
const failed = ended('b', 'fail')
const unknown = ended('c', 'unknown')
const skipped = ended('d', 'skipped')
const exitOf = (ending: Partial<Ending>) =>
  decideExit({ results: [passed], leaks: [], undoErrors: [], harnessErrors: [], ...ending })
const OPEN = { survives: null, text: 'Nobody knows.' }
const SURVIVES = { survives: true, text: 'It survives.' }

test.for<[number, RegExp, Partial<Ending>]>([
  [0, /^1 scenario passed$/, { results: [passed, skipped] }],
  [
    0,
    /^1 scenario passed; 1 fault was skipped: detach-volume$/,
    {
      results: [
        { ...passed, faults: ['delete-pod'] },
        { ...skipped, faults: ['detach-volume', 'delete-pod'] },
      ],
    },
  ],
  [0, /^2 scenarios passed$/, { results: [passed, passed] }],
  [1, /^1 scenario failed$/, { results: [passed, unknown, failed] }],
  [1, /^1 scenario failed$/, { results: [failed], interruptedBy: 'time-limit' }],
  [2, /^1 verdict is unknown$/, { results: [passed, unknown] }],
  [
    2,
    /^2 verdicts are unknown. db is short$/,
    { results: [unknown, { ...unknown, isStopped: true, reason: 'db is short.' }] },
  ],
  [2, /^Nothing was proven/, { results: [skipped] }],
  [5, /failed: No logs$/, { results: [failed], harnessErrors: ['No logs.'] }],
  [5, /^zonefall itself failed/, { results: [{ ...failed, foreign: true }] }],
  [130, /^Interrupted/, { harnessErrors: ['No logs.'], interruptedBy: 'SIGINT' }],
  [4, /A pod is left$/, { leaks: ['A pod is left.'], interruptedBy: 'SIGINT' }],
  [4, /No heal \(and 1 more\)$/, { leaks: ['A pod is left.'], undoErrors: ['No heal.'] }],
  [2, /^db was not seen healthy/, { notSeenHealthy: ['db'] }],
  [1, /^db was not seen healthy/, { notSeenHealthy: ['db'], results: [failed] }],
  [0, /^It survives$/, { zoneLoss: [SURVIVES] }],
  [2, /^It survives. Nobody knows$/, { zoneLoss: [SURVIVES, OPEN] }],
  [0, /^Nobody knows$/, { zoneLoss: [{ ...OPEN, onlyZone: 'a' }] }],
  [1, /1 scenario failed$/, { zoneLoss: [{ ...OPEN, onlyZone: 'a' }], results: [failed] }],
  [1, /^Nobody knows$/, { zoneLoss: [OPEN], results: [failed] }],
  [1, /^It survives. 1 scenario failed$/, { zoneLoss: [SURVIVES], results: [passed, failed] }],
  [4, /^It survives. Not everything/, { zoneLoss: [SURVIVES], leaks: ['A pod is left.'] }],
])('exit code %i: %s', ([exitCode, text, ending]) => {
  expect(exitOf(ending)).toEqual({ exitCode, verdictText: expect.stringMatching(text) })
})

test('a freeze is mentioned once, whether or not the answer has it', () => {
  const results = [{ ...passed, evidence: [FREEZE_EVIDENCE] }]
  for (const zoneLoss of [[], [{ survives: true, text: FREEZE_EVIDENCE.summary }]]) {
    expect(exitOf({ results, zoneLoss }).verdictText.match(/was a freeze/g)).toHaveLength(1)
  }
})
