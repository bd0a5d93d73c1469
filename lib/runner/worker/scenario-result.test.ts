import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { standIn } from '../../../test/matchers/made-up-cluster.ts'
import type { Risk } from '../../base/model/risk.ts'
import { recordResult } from './scenario-result.ts'

const RISK: Risk = { id: 'probe', reason: '', fix: '', severity: 'high', effect: 'outage' }

test.for([
  ['pass', [RISK]],
  ['fail', undefined],
] as const)('only a pass names the risks that it has not tested: %s', ([outcome, wanted]) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'zonefall-result-'))
  const run = { dir: folder.path, options: {}, target: {}, timeline: { nowMs: () => 1 } }
  const parts = { startedAtMs: 0, risksToTest: [RISK] }
  const result = recordResult(standIn(run), standIn({ options: {} }), standIn({ outcome }), parts)
  expect(result.untestedRisks).toEqual(wanted)
})
